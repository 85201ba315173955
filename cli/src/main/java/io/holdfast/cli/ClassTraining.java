package io.holdfast.cli;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.node.Node;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Loads the classes that nodes and commands need when they start, for {@code java -XX:ArchiveClassesAtExit}. Runs three nodes in this
 * process, and commands against them; then a node on the shared engine, and clients of other protocols against it.
 * Reads the records to produce from standard input.
 */
final class ClassTraining {
    static final List<String> COMMANDS = List.of(
            "topic create trained -p 3",
            "produce trained",
            "consume trained -n 1",
            "topic list",
            "topic describe trained",
            "queue create trained workers",
            "queue poll trained workers",
            "queue describe trained workers",
            "group list",
            "node list",
            "cluster status");

    private static final List<String> QUICK_STOP = List.of("shutdown:", "  timeout: 0s");

    private ClassTraining() {}

    public static void main(String[] args) throws IOException {
        Locale.setDefault(Locale.ROOT);
        Path folder = DevCommand.temporary();
        try {
            trainCommands(folder.resolve("ratis"));
            trainProtocols(folder.resolve("shared"));
        } finally {
            LocalCluster.deleteTree(folder);
        }
        System.exit(0);
    }

    private static void trainCommands(Path folder) throws IOException {
        LocalCluster layout = LocalCluster.createOnFreePorts(folder, 3, QUICK_STOP);
        List<CompletableFuture<Node>> nodes = layout.nodes().stream()
                .map(node -> CompletableFuture.supplyAsync(() -> start(node), task -> new Thread(task).start()))
                .toList();
        nodes.forEach(CompletableFuture::join);
        COMMANDS.forEach(command -> execute(command, layout.node(1)));
        nodes.parallelStream().forEach(node -> node.join().close());
    }

    private static void trainProtocols(Path folder) throws IOException {
        LocalNode layout = LocalCluster.createOnFreePorts(folder, 1, QUICK_STOP).node(1);
        List<String> ports = FreePorts.find(3).stream().map(String::valueOf).toList();
        Node node = start(
                layout,
                "partitions.engine=shared",
                "listen.kafka-port=" + ports.get(0),
                "listen.amqp-port=" + ports.get(1),
                "listen.mqtt-port=" + ports.get(2));
        try {
            execute(COMMANDS.get(0), layout);
            ProtocolTraining.main(layout.host(), ports.get(0), ports.get(1), ports.get(2));
        } catch (IOException e) {
            Output.error("the archive will lack classes of some protocols: " + e);
        } finally {
            node.close();
        }
    }

    private static void execute(String command, LocalNode node) {
        Main.execute((command + " -a " + node.address()).split(" "));
    }

    private static Node start(LocalNode node, String... settings) {
        try {
            Path config = node.folder().resolve("holdfast.yaml");
            List<String> flags = new ArrayList<>(List.of(settings));
            flags.add(ConfigSource.NEW_CLUSTER);
            return Node.start(ConfigSource.load(config, Map.of(), flags), Version.current(), reason -> {
                throw new IllegalStateException(reason);
            });
        } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }
}
