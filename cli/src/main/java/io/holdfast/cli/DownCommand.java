package io.holdfast.cli;

import io.holdfast.cli.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Stops a local cluster. */
@Command(
        name = "down",
        description = "Stops the cluster that holdfast up started. Keeps its data unless --delete is given.")
final class DownCommand implements Callable<Integer> {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = UpCommand.DEFAULT_FOLDER,
            description = "Folder of the cluster. Default: ${DEFAULT-VALUE}.")
    Path folder = Path.of(UpCommand.DEFAULT_FOLDER);

    @Option(names = "--delete", description = "Also delete the data of the cluster. This cannot be undone.")
    boolean delete;

    @Override
    public Integer call() throws IOException {
        LocalCluster cluster = LocalCluster.find(folder);
        if (cluster == null) {
            Output.error("holdfast down: there is no cluster in " + folder);
            return Main.EXIT_FAILED;
        }
        cluster.stop();
        if (delete) {
            cluster.delete();
        }
        Output.line(delete ? "stopped and deleted" : "stopped; the data is in " + cluster.folder());
        return 0;
    }
}
