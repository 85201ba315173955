package io.holdfast.cli;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalGateway;
import io.holdfast.node.Node;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.storage.log.MemoryFolders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** One node for development. */
@Command(
        name = "dev",
        description = {
            "Runs one node for development. It is ready in seconds.",
            "",
            "The node keeps its data in /dev/shm if that has 1 GiB free and is not noexec, otherwise in a temporary folder."
                    + " It deletes the data when it stops, unless you choose a folder with --dir."
        })
final class DevCommand implements Callable<Integer> {
    /** The journal, the space that a node leaves free, and some records. */
    private static final long MEMORY_BYTES_MIN = 1L << 30;

    @Option(
            names = "--port",
            defaultValue = "7400",
            converter = Arguments.Port.class,
            description = "API port. The node also uses the next three ports. Those for Kafka (9092), NATS (4222),"
                    + " AMQP (5672), STOMP (61613), MQTT (1883), OpenWire (61616), NSQ (4150, 4151), RocketMQ (9876), Pulsar (6650, 6680), RabbitMQ's management API (15672)"
                    + " and the schema registry (8081) move with it. Default: ${DEFAULT-VALUE}.")
    int port;

    @Option(names = "--dir", paramLabel = "DIR", description = "Keep the data in this folder.")
    @Nullable
    Path directory;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "One setting, as for holdfast server; may be repeated.")
    List<String> settings = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.setProperty("holdfast.log", System.getProperty("holdfast.log", "WARN"));
        if (directory != null) {
            LocalCluster.checkIsOurs(directory, "lock");
        }
        Path data = directory == null ? temporary() : directory;
        List<String> flags = new ArrayList<>(List.of(
                "node.id=1",
                "node.data-dir=" + data,
                "listen.api-port=" + port,
                "listen.raft-port=" + (port + 1),
                "listen.http-port=" + (port + 2),
                "listen.node-port=" + (port + 3),
                "partitions.journal-size=64MiB", // it may be in memory, and no follower needs it
                "cluster.initial-nodes=1@127.0.0.1:" + (port + 3)));
        for (LocalGateway gateway : LocalGateway.values()) {
            String flag = gateway.setting().key() + "=";
            if (settings.stream().noneMatch(setting -> setting.startsWith(flag))) {
                flags.add(flag + gateway.freePort(port, "this node", Output::error));
            }
        }
        flags.addAll(settings);
        long started = System.nanoTime();
        Node node = start(flags, data);
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            node.close();
            deleteIfTemporary(data);
            stopped.countDown();
        }));
        Output.line(String.format(
                Locale.ROOT,
                "holdfast serves on %s after %.1f s; console: http://127.0.0.1:%d",
                node.address(),
                (System.nanoTime() - started) / 1e9,
                port + 2));
        Output.line("data is in " + data + (directory == null ? ", until you press Ctrl-C" : ""));
        printAddresses(node);
        stopped.await();
        return 0;
    }

    private static void printAddresses(Node node) {
        for (LocalGateway gateway : LocalGateway.values()) {
            int port = node.gatewayPort(gateway.setting().gateway());
            if (port != 0) {
                Output.line(gateway.clients() + ": 127.0.0.1:" + port);
            }
        }
    }

    private Node start(List<String> flags, Path data) throws IOException, InterruptedException {
        boolean started = false;
        try {
            Node node =
                    Node.start(ConfigSource.loadForDevelopment(System.getenv(), flags), Version.current(), reason -> {
                        Output.error("holdfast dev: stopping now: " + reason);
                        Runtime.getRuntime().halt(70);
                    });
            started = true;
            return node;
        } finally {
            if (!started) {
                deleteIfTemporary(data);
            }
        }
    }

    private void deleteIfTemporary(Path data) {
        if (directory == null) {
            LocalCluster.deleteTree(data);
        }
    }

    static Path temporary() throws IOException {
        return MemoryFolders.create("holdfast-dev-", MEMORY_BYTES_MIN);
    }
}
