package io.holdfast.chaos;

import io.holdfast.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The process that loads the classes for {@link NodeArchive}. It runs three nodes, and commands against them. One node misses some records,
 * and catches up. The argument is a folder for its files.
 */
final class ArchiveTraining {
    private static final int RECORDS = 30;
    private static final int PARTITIONS = 2;

    private ArchiveTraining() {}

    public static void main(String[] args) throws IOException {
        Locale.setDefault(Locale.ROOT);
        Path records = Files.writeString(Path.of(args[0], "records"), "record\n".repeat(RECORDS));
        Main.execute("server", "--help");
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.KAFKA))) {
            cluster.passed(); // nobody reads its logs
            run(cluster, "topic", "create", "t", "--partitions", Integer.toString(PARTITIONS));
            run(cluster, "produce", "t", records.toString());
            cluster.stop(3);
            run(cluster, "produce", "t", records.toString());
            cluster.start(3);
            run(cluster, "consume", "t");
            run(cluster, "consume", "t", "--group", "readers", "-n", "1");
            run(cluster, "consume", "t", "--queue", "workers", "-n", "1");
            run(cluster, "topic", "describe", "t");
            run(cluster, "cluster", "status");
            run(cluster, "topic", "delete", "t");
            cluster.metrics(1);
        } finally {
            System.exit(0); // writes the archive. On a slow machine, one without all classes has to do
        }
    }

    private static void run(EmbeddedCluster cluster, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--address", cluster.address(1)));
        Main.execute(arguments.toArray(String[]::new));
    }
}
