package io.holdfast.cli;

import io.holdfast.node.ClusterInit;
import io.holdfast.node.config.ConfigSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets empty nodes form a cluster. */
@Command(
        name = "init",
        description = {
            "Forms a new cluster of the nodes in cluster.initial-nodes. Run it once, on the machine of one of them.",
            "",
            "The command reads the settings and certificates of that node, as holdfast server does. It waits until all"
                    + " initial nodes run. If one of them has a cluster already, it changes nothing."
        })
final class ClusterInitCommand implements Callable<Integer> {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Configuration file of the node.")
    @Nullable
    Path file;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "One setting, as for holdfast server; may be repeated.")
    List<String> settings = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterInit.Outcome outcome =
                ClusterInit.run(ConfigSource.load(file, System.getenv(), settings), Output::error);
        Output.line(
                outcome.isNew()
                        ? "formed cluster " + outcome.clusterId()
                        : "cluster " + outcome.clusterId() + " exists already");
        return 0;
    }
}
