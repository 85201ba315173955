package io.holdfast.cli;

import io.holdfast.node.NodeRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Recovers the metadata from the data directory of a stopped node. */
@Command(
        name = "recover",
        description = {
            "Recovers the metadata after most of the nodes that vote on them are lost for good. Works on the data directory of a stopped node. Without --yes it only prints the plan.",
            "",
            "Stop all survivors, and print the plan of each. Confirm it on the one with the newest metadata entry. Run it with --adopt on the others. See docs/operate/recovery.md."
        })
final class NodeRecoverCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DATA_DIR", description = "The node.data-dir of a survivor.")
    Path data = Path.of("");

    @Option(
            names = "--adopt",
            paramLabel = "CLUSTER_ID",
            description = "Join the cluster that was recovered from another survivor.")
    @Nullable
    String adopted;

    @Option(names = "--yes", description = "Carry out the plan. It cannot be undone.")
    boolean isConfirmed;

    @Override
    public Integer call() throws IOException {
        try (NodeRecovery node = NodeRecovery.open(data)) {
            Output.line("node " + node.nodeId() + " of cluster " + node.clusterId());
            if (adopted != null) {
                adopt(node, adopted);
            } else {
                recover(node);
            }
        }
        return 0;
    }

    private void adopt(NodeRecovery node, String id) throws IOException {
        node.checkAdoptable(id);
        if (!isConfirmed) {
            Output.lines(List.of(
                    "The node discards its metadata, and copies the recovered ones at its next start. It keeps its replicas.",
                    "Replicas that the recovered metadata do not know move to " + data.resolve("unknown") + ".",
                    "Nothing was changed. To carry out this plan, add --yes."));
            return;
        }
        node.adopt(id);
        Output.line("node " + node.nodeId() + " belongs to cluster " + id + ": start it");
    }

    private void recover(NodeRecovery node) throws IOException {
        if (node.isRecovered()) {
            Output.line("The metadata are recovered already.");
        } else {
            String damage = node.damage();
            if (damage != null) {
                Output.line("damaged: " + damage);
            }
            print(node.plan());
            if (!isConfirmed) {
                Output.line(
                        "Nothing was changed. If no other survivor has a newer entry, add --yes to carry out this plan.");
                return;
            }
            node.recover();
        }
        Output.lines(List.of(
                "new cluster id: " + node.clusterId(),
                "1. On each other survivor: holdfast node recover DATA_DIR --adopt " + node.clusterId() + " --yes",
                "2. Start the survivors.",
                "3. Recover the partitions: holdfast cluster recover --lost NODES"));
    }

    private void print(NodeRecovery.Plan plan) {
        Output.lines(List.of(
                "last metadata entry: term " + plan.term() + ", index " + plan.index(),
                "last change: " + plan.lastChange(),
                "nodes: " + plan.nodes(),
                "topics: " + plan.topics(),
                "partitions: " + plan.partitions() + ", of which this node has " + plan.replicas(),
                "",
                "This node becomes the only one that votes on the metadata. The cluster gets a new id.",
                "- Later changes of topics, groups, declarations and users are lost.",
                "- Permissions, passwords and API keys that were revoked later are valid again.",
                "- The lost nodes must not start with their data. Together they can form a majority of their own."));
        if (plan.unknownReplicas() > 0) {
            Output.line("- " + plan.unknownReplicas() + " replicas that these metadata do not know move to "
                    + data.resolve("unknown") + ".");
        }
        Output.line("");
    }
}
