package io.holdfast.cli;

import io.holdfast.node.NodeRecovery;
import io.holdfast.node.NodeRepair;
import io.holdfast.node.NodeRepair.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Repairs the data directory of a stopped node. */
@Command(
        name = "repair",
        description = {
            "Repairs the data directory of a node that does not start. Without --yes it only prints the damage and the plan.",
            "",
            "A member of a cluster sets its data aside, and copies them from the other nodes. A single node keeps what is readable. Nothing is deleted. See docs/operate/repair.md."
        })
final class NodeRepairCommand implements Callable<Integer> {
    private static final String WITH_OTHERS = "If the cluster has other nodes, do not confirm this plan: use --rejoin.";

    @Parameters(paramLabel = "DATA_DIR", description = "The node.data-dir of the stopped node.")
    Path data = Path.of("");

    @Option(
            names = "--rejoin",
            description = "Set all data aside, damaged or not, so that the node joins its cluster as a new member.")
    boolean rejoins;

    @Option(names = "--yes", description = "Carry out the plan.")
    boolean isConfirmed;

    @Override
    public Integer call() throws IOException {
        try (NodeRepair repair = NodeRepair.open(data)) {
            NodeRepair.Plan plan = repair.plan(rejoins);
            plan.damage().forEach(damage -> Output.line("damaged: " + damage));
            print(plan.kept());
            Output.lines(consequences(plan.action()));
            if (plan.action() == Action.NONE || plan.action() == Action.LEAVE_TO_THE_CLUSTER) {
                return 0;
            }
            if (!isConfirmed) {
                Output.line("Nothing was changed. To carry out this plan, add --yes.");
                return 0;
            }
            repair.carryOut(plan).ifPresent(folder -> Output.line("The old files are in " + folder + "."));
            Output.line("Done. Start the node.");
        }
        return 0;
    }

    private void print(NodeRecovery.@Nullable Plan kept) {
        if (kept == null) {
            return;
        }
        Output.lines(List.of(
                "This is a single node. It continues with " + kept.topics() + " topics, as of " + kept.lastChange()
                        + ".",
                "- Later changes of topics, groups, declarations and users are lost, if there were any.",
                "- Permissions, passwords and API keys that were revoked later are valid again."));
        if (kept.unknownReplicas() > 0) {
            Output.line("- The records of " + kept.unknownReplicas() + " partitions that were created later move to "
                    + data.resolve("unknown") + ".");
        }
    }

    private static List<String> consequences(Action action) {
        return switch (action) {
            case NONE ->
                List.of(
                        "The state tables and the metadata are intact. For damaged partitions, start the node and run holdfast doctor.");
            case LEAVE_TO_THE_CLUSTER ->
                List.of(
                        "Start the node. It keeps its partitions, and copies the metadata from the other nodes.",
                        "If the metadata of most nodes are damaged or lost, stop all nodes and run holdfast node recover on each (docs/operate/recovery.md).");
            case FINISH -> List.of("An earlier repair was interrupted. This one completes it.");
            case RESTORE_FORMAT -> List.of("The file is written again. Nothing is lost.");
            case RECOVER_METADATA -> List.of("- All other partitions keep their records.", WITH_OTHERS);
            case RECOVER_ALL ->
                List.of(
                        "- Each partition continues from its last readable checkpoint and its Raft log. Records that neither has leave the topic.",
                        "- The files that can have such records are copied to the folder with the old files.",
                        "- Each partition skips 1,000,000,000 offsets, so that no new record gets the offset of a lost one.",
                        "- A partition whose checkpoint no longer fits its files stays closed, and holdfast doctor names it.",
                        WITH_OTHERS);
            case REJOIN ->
                List.of(
                        "All data of this node are set aside. It joins its cluster as a new member, and copies its replicas.",
                        "- The other nodes must have a majority. Stop none of them until this node is ready.",
                        "- A partition that has no other replica is lost: restore it from a backup.");
            case GIVE_UP ->
                List.of(
                        "Nothing here can be used. All data of this node are set aside, and it starts empty.",
                        "- A member of a cluster copies its replicas. Stop no other node until this one is ready.",
                        "- A single node has lost all topics: run holdfast cluster init, and restore a backup (docs/operate/backup.md).");
        };
    }
}
