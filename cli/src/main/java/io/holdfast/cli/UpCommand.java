package io.holdfast.cli;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalGateway;
import io.holdfast.cli.local.LocalNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts a cluster on this machine. */
@Command(
        name = "up",
        description = {
            "Starts a cluster on this machine, with one process per node. Returns when all nodes are ready.",
            "",
            "Run it again to start nodes that are down. With a higher --nodes it adds nodes, and the cluster moves"
                    + " replicas to them. To stop the cluster: holdfast down"
        })
final class UpCommand implements Callable<Integer> {
    static final String DEFAULT_FOLDER = ".holdfast/cluster";
    private static final int NODES_DEFAULT = 3;
    private static final int NODES_MAX = 9;

    @Option(
            names = "--nodes",
            defaultValue = "0",
            description = "Number of nodes. A new cluster can have 1, 3, 5, 7 or 9. Default: 3, or as many as the"
                    + " cluster has.")
    int nodes;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = DEFAULT_FOLDER,
            description = "Folder of the cluster. Default: ${DEFAULT-VALUE}.")
    Path folder = Path.of(DEFAULT_FOLDER);

    @Option(
            names = "--port",
            defaultValue = "7400",
            converter = Arguments.Port.class,
            description = "API port of node 1. The port of each further node is 10 higher. Default: ${DEFAULT-VALUE}.")
    int port;

    @Option(names = "--secure", description = "Encrypt connections and check users. Only for a new cluster.")
    boolean secure;

    @Option(
            names = "--optimize",
            description = "Start the nodes with Java's optimizing compiler, as holdfast server does. They are slower in"
                    + " their first minutes, and then reach higher rates. A secured cluster always uses it.")
    boolean optimize;

    @Override
    public Integer call() throws IOException {
        LocalCluster cluster = LocalCluster.find(folder);
        if (cluster == null) {
            int first = nodes == 0 ? NODES_DEFAULT : nodes;
            if (first < 1 || first > NODES_MAX || first % 2 == 0) {
                Output.error("holdfast up: choose 1, 3, 5, 7 or 9 nodes for a new cluster, not " + first);
                return Main.EXIT_USAGE;
            }
            cluster = LocalCluster.create(folder, first, port);
            if (secure) {
                cluster.secure(false);
            }
        } else if (nodes > NODES_MAX || (nodes != 0 && nodes < cluster.nodes().size())) {
            Output.error("holdfast up: choose " + cluster.nodes().size() + " to " + NODES_MAX
                    + " nodes; to remove nodes: holdfast node remove");
            return Main.EXIT_USAGE;
        }
        if (secure && cluster.security().certificates() == null) {
            Output.error("holdfast up: the cluster in " + folder
                    + " is not secured: docs/operate/security.md says how to change that");
            return Main.EXIT_USAGE;
        }
        while (cluster.nodes().size() < nodes) {
            cluster.add(port);
        }
        if (!optimize) {
            cluster.preferQuickWarmUp();
        }
        cluster.start(Duration.ofMinutes(5)); // a node that ends is noticed at once
        for (LocalNode node : cluster.nodes()) {
            Output.line("node " + node.id() + " serves on " + node.address() + ", process " + node.pid() + ", log "
                    + node.logFile());
            node.portWarnings().forEach(Output::error);
        }
        Output.line("console: " + cluster.node(1).httpUrl());

        for (LocalGateway gateway : LocalGateway.values()) {
            printAddress(cluster, gateway);
        }
        Path administrator = cluster.security().administrator();
        if (administrator != null) {
            Output.line("connect as its administrator: export HOLDFAST_CERTIFICATES=" + administrator);
        }
        Output.line("try: holdfast cluster status -a " + cluster.node(1).address());
        return 0;
    }

    /** A node has no port for a gateway if another program had it. */
    private static void printAddress(LocalCluster cluster, LocalGateway gateway) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (LocalNode node : cluster.nodes()) {
            addresses.add(node.gatewayAddress(gateway));
        }
        boolean lacksSome = addresses.removeIf(String::isEmpty);
        if (addresses.isEmpty()) {
            return;
        }
        Output.line(gateway.clients() + ": " + addresses.get(0));
        if (lacksSome && gateway == LocalGateway.KAFKA) {
            Output.error(
                    "Kafka's clients need a port on each node: free the ports and restart, or use another --port for a new cluster");
        }
    }
}
