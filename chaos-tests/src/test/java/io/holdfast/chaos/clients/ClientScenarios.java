package io.holdfast.chaos.clients;

import com.google.common.base.Throwables;
import io.holdfast.chaos.NodeArchive;
import io.holdfast.chaos.environment.Ability;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.environment.ProcessEnvironment;
import io.holdfast.chaos.environment.Sandbox;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.FutureTask;

/**
 * The process with the faults of {@link ClientScenariosIT}. Arguments: folder, seed, whether each node gets each fault, and options for
 * the nodes' JVMs. It writes {@code result} into the folder.
 */
final class ClientScenarios {
    static final String PASSED = "passed";

    private static final int NODES = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Environment environment;
    private final HoldfastClient admin;
    private final AllClients clients;
    private int partitions = 2;

    private interface Change {
        void make() throws Exception;
    }

    private ClientScenarios(Environment environment, HoldfastClient admin, AllClients clients) {
        this.environment = environment;
        this.admin = admin;
        this.clients = clients;
    }

    public static void main(String[] args) throws IOException {
        Sandbox.endWithParent(() -> {});
        Path folder = Path.of(args[0]);
        List<String> jvm = List.of(args).subList(3, args.length);
        String result = PASSED;
        try (Environment environment = ProcessEnvironment.layOut(
                folder.resolve("nodes"), NODES, List.of(), jvm, NodeArchive.nodeClassPath(), 0)) {
            start(environment, environment.nodes());
            String addresses = String.join(",", environment.clients().addresses());
            try (HoldfastClient admin = HoldfastClient.connect(
                    ClientSettings.builder(addresses).requestTimeout(PATIENCE).build())) {
                AllClients clients = new AllClients(
                        admin, addresses, folder, Long.parseLong(args[1]), EnumSet.allOf(Driver.Role.class));
                new ClientScenarios(environment, admin, clients).run(folder, Boolean.parseBoolean(args[2]));
            }
        } catch (Exception | AssertionError e) {
            result = Throwables.getStackTraceAsString(e);
        }
        Files.writeString(folder.resolve("result"), result);
        System.exit(0);
    }

    private static void start(Environment environment, List<Integer> nodes) throws IOException {
        for (int node : nodes) {
            environment.start(node);
        }
        for (int node : nodes) {
            environment.awaitReady(node, PATIENCE);
        }
    }

    /** A fault lasts until all clients have made progress without the node. */
    private void run(Path folder, boolean isLong) throws Exception {
        admin.topics()
                .create(
                        AllClients.TOPIC,
                        TopicConfig.builder()
                                .partitions(partitions)
                                .replicas(NODES)
                                .partitioner(Partitioner.RANGES)
                                .build());
        clients.start("java", List.of());
        Packages.ofCheckout(folder).start(clients);
        step("start", () -> {});

        if (isLong) {
            for (int node : environment.nodes()) {
                kill(node);
                step("start node " + node, () -> start(environment, List.of(node)));
            }
            for (int node : environment.nodes()) {
                cutOffAndReconnect(node);
            }
        } else {
            cutOffAndReconnect(1);
            kill(2); // the clients of the first node have moved to it
        }
        clients.finish();
    }

    private void kill(int node) throws Exception {
        fault("kill node " + node, () -> environment.kill(node));
    }

    private void cutOffAndReconnect(int node) throws Exception {
        fault("cut off node " + node, () -> setCutOff(node, true));
        step("reconnect node " + node, () -> setCutOff(node, false));
    }

    private void fault(String name, Change fault) throws Exception {
        step(name, () -> {
            partitions++;
            admin.topics().update(AllClients.TOPIC, config -> config.partitions(partitions));
            clients.sendBurst();
            fault.make();
        });
    }

    private void step(String name, Change change) throws Exception {
        FutureTask<Void> task = new FutureTask<>(() -> {
            change.make();
            return null;
        });
        new Thread(task, name).start();
        clients.sendThrough(name, task);
    }

    /** Packets are lost without an error. Without network namespaces, the node is suspended, which is as silent. */
    private void setCutOff(int node, boolean isCutOff) throws IOException {
        if (!environment.abilities().contains(Ability.LINKS)) {
            if (isCutOff) {
                environment.pause(node);
            } else {
                environment.goOn(node);
            }
            return;
        }
        for (int other = Environment.CLIENTS; other <= NODES; other++) {
            if (!isCutOff) {
                environment.join(node, other);
                environment.join(other, node);
            } else if (other != node) {
                environment.cut(node, other); // first the responses to clients, so that stored records are sent again
                environment.cut(other, node);
            }
        }
    }
}
