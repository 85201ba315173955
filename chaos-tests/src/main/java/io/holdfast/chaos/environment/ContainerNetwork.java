package io.holdfast.chaos.environment;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Network.Ipam;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.testcontainers.containers.Network;

/**
 * A separate network of the container engine, with an address for each node. To cut one direction of a connection, the sender gets a
 * hardware address that does not exist, as in a {@link PrivateNetwork}. Only root can do that.
 */
final class ContainerNetwork implements AutoCloseable {
    private static final String PREFIX = "10.78.";
    private static final int SUBNETS = 256;
    private static final int FIRST_HOST = 10;
    private static final String NOBODY = "02:00:00:00:00:01";

    /** Finds the process of a running node. */
    interface Processes {
        long pid(int node) throws IOException;
    }

    private final Processes processes;
    /** The first three numbers of all addresses, with a dot after each. */
    private final String subnet;

    private final Network network;
    private final Set<List<Integer>> cuts = new HashSet<>();

    ContainerNetwork(DockerClient docker, Processes processes, Map<String, String> labels) {
        this.processes = processes;
        subnet = freeSubnet(docker);
        network = Network.builder()
                .createNetworkCmdModifier(create -> create.withLabels(labels)
                        .withIpam(new Ipam().withConfig(new Ipam.Config().withSubnet(subnet + "0/24"))))
                .build();
    }

    /** A subnet that no network of the engine uses. Other runs may be active, and killed runs may have left their networks. */
    private static String freeSubnet(DockerClient docker) {
        Set<String> taken = new HashSet<>();
        docker.listNetworksCmd().exec().forEach(other -> {
            List<Ipam.Config> configs = other.getIpam().getConfig();
            if (configs != null) {
                configs.forEach(config -> taken.add(config.getSubnet()));
            }
        });
        return Stream.iterate(0, number -> number < SUBNETS, number -> number + 1)
                .map(number -> PREFIX + number + ".")
                .filter(free -> !taken.contains(free + "0/24"))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "remove networks from the engine (docker network prune): all " + SUBNETS + " are taken"));
    }

    Network network() {
        return network;
    }

    /** The address of a node. Clients have the address of the bridge. */
    String host(int node) {
        return subnet + (node == Environment.CLIENTS ? 1 : FIRST_HOST + node);
    }

    void cut(int from, int to) throws IOException {
        cutOff(from, to);
        cuts.add(List.of(from, to));
    }

    /** @param isUp whether the sender runs. If not, it has no network that could be changed */
    void join(int from, int to, boolean isUp) throws IOException {
        if (cuts.remove(List.of(from, to)) && isUp) {
            neighbour(from, "del", host(to));
        }
    }

    /** Called after a node has started. It has a new network stack, in which no connection is cut. */
    void started(int node) throws IOException {
        for (List<Integer> cut : cuts) {
            if (cut.get(0) == node) {
                cutOff(node, cut.get(1));
            }
        }
    }

    private void cutOff(int from, int to) throws IOException {
        neighbour(from, "replace", host(to), "lladdr", NOBODY, "nud", "permanent");
    }

    private void neighbour(int node, String verb, String host, String... more) throws IOException {
        String device = "eth0";
        List<String> command = new ArrayList<>();
        if (node == Environment.CLIENTS) {
            device = "br-" + network.getId().substring(0, 12);
        } else {
            command.addAll(List.of("nsenter", "--target", Long.toString(processes.pid(node)), "--net"));
        }
        command.addAll(List.of("ip", "neighbour", verb, host, "dev", device));
        command.addAll(List.of(more));
        Commands.run(command);
    }

    @Override
    public void close() {
        network.close();
    }
}
