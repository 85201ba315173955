package io.holdfast.cli;

import io.holdfast.client.ClusterAdmin;
import io.holdfast.client.ClusterDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.NodeState;
import io.holdfast.client.ReplicaMoves;
import io.holdfast.client.TopicPartition;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Nodes of the cluster. */
@Command(
        name = "node",
        addMethodSubcommands = false,
        subcommands = {NodeReadyCommand.class, NodeRecoverCommand.class, NodeRepairCommand.class},
        description = {
            "Lists nodes, and takes nodes out of service or out of the cluster.",
            "",
            "To add a node, start it with cluster.initial-nodes naming nodes of the cluster. The cluster then moves"
                    + " replicas to it. To add a node on this machine: holdfast up --nodes N"
        })
final class NodeCommand extends CommandGroup {
    private static final long POLL_MS = 500;
    private static final int SHOWN_MAX = 50;

    /** Options of commands that move replicas. */
    static final class MoveOptions {
        @Option(names = "--plan", description = "Only print what would change.")
        boolean plan;

        @Option(names = "--no-wait", description = "Do not wait until the replicas have moved.")
        boolean noWait;
    }

    @Command(
            description = "Shows the state and the replicas of each node. METADATA: whether the node votes on"
                    + " metadata or only follows.")
    int list(@Mixin ConnectOptions connect) {
        try (HoldfastClient client = connect.connect()) {
            Table table = new Table(
                    "NODE", "ADDRESS", "RACK", "UP", "STATE", "METADATA", "REPLICAS", "LEADS", "ARRIVING", "LEAVING");
            for (NodeDescription node : client.cluster().describe().nodes()) {
                table.row(
                        node.id(),
                        node.address(),
                        node.rack().isEmpty() ? "-" : node.rack(),
                        node.reachable() ? "yes" : "no",
                        text(node.state()),
                        node.votesOnMetadata() ? "votes" : "follows",
                        node.replicas(),
                        node.preferredLeaders(),
                        node.arriving(),
                        node.leaving());
            }
            table.print();
        }
        return 0;
    }

    @Command(description = "Stops the assignment of new replicas to a node. The node keeps its present replicas.")
    int cordon(@Mixin ConnectOptions connect, @Parameters(paramLabel = "NODE") int node) {
        return set(connect, node, NodeState.CORDONED, "node " + node + " gets no new replicas");
    }

    @Command(description = "Makes a node active again after cordon, drain or an unfinished remove.")
    int uncordon(@Mixin ConnectOptions connect, @Parameters(paramLabel = "NODE") int node) {
        return set(connect, node, NodeState.ACTIVE, "node " + node + " is active");
    }

    private static int set(ConnectOptions connect, int node, NodeState state, String done) {
        try (HoldfastClient client = connect.connect()) {
            client.cluster().setNodeState(node, state);
            Output.line(done);
        }
        return 0;
    }

    @Command(
            description = {
                "Moves all replicas of a node to other nodes, leaders first, and waits until this is done.",
                "The node stays in the cluster, but gets no new replicas until: holdfast node uncordon NODE",
                "",
                "Exit code 1 if some replicas cannot move because no other node can take them."
            })
    int drain(@Mixin ConnectOptions connect, @Parameters(paramLabel = "NODE") int node, @Mixin MoveOptions options)
            throws InterruptedException {
        try (HoldfastClient client = connect.connect()) {
            return move(client.cluster(), node, NodeState.DRAINING, options);
        }
    }

    @Command(
            description = {
                "Moves all replicas of a node to other nodes, and then removes the node from the cluster. Its"
                        + " process stops and cannot rejoin with its data.",
                "Use it also for a node that is down for good.",
                "",
                "Exit code 1 if some replicas cannot move because no other node can take them."
            })
    int remove(@Mixin ConnectOptions connect, @Parameters(paramLabel = "NODE") int node, @Mixin MoveOptions options)
            throws InterruptedException {
        try (HoldfastClient client = connect.connect()) {
            return move(client.cluster(), node, NodeState.REMOVING, options);
        }
    }

    @Command(
            description = {
                "Removes a node after another node has joined to replace it.",
                "The same as remove, but refused unless NEW is up, active and part of the cluster."
            })
    int replace(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "OLD") int old,
            @Parameters(paramLabel = "NEW") int substitute,
            @Mixin MoveOptions options)
            throws InterruptedException {
        try (HoldfastClient client = connect.connect()) {
            NodeDescription there = find(client.cluster().describe(), substitute);
            if (old == substitute || there == null || !there.reachable() || there.state() != NodeState.ACTIVE) {
                Output.error("holdfast node replace: start node " + substitute
                        + " first: it is not an active node of this cluster");
                return Main.EXIT_FAILED;
            }
            return move(client.cluster(), old, NodeState.REMOVING, options);
        }
    }

    private static int move(ClusterAdmin admin, int node, NodeState state, MoveOptions options)
            throws InterruptedException {
        ReplicaMoves plan = options.plan ? admin.planNodeState(node, state) : admin.setNodeState(node, state);
        print(plan, options.plan);
        if (!plan.stuck().isEmpty()) {
            List<TopicPartition> stuck = plan.stuck();
            Output.error(stuck.size() + " partitions have to stay on node " + node
                    + ", because no other node can take them, such as " + stuck.get(0)
                    + ": start more nodes, and the cluster moves them");
            if (!plan.waitingForRoom().isEmpty()) {
                Output.error(plan.waitingForRoom().size() + " of them wait for room, such as "
                        + plan.waitingForRoom().get(0) + ": they also move when other nodes have more free space");
            }
            return Main.EXIT_FAILED;
        }
        if (!options.plan && !options.noWait) {
            await(admin, node, state);
        }
        return 0;
    }

    private static void print(ReplicaMoves plan, boolean only) {
        long moves = plan.moves().stream().filter(NodeCommand::moves).count();
        Output.line((only ? "would move " : "moving ") + moves + " replicas and the leadership of "
                + (plan.moves().size() - moves) + " more partitions");
        if (!only) {
            return;
        }
        Table table = new Table("PARTITION", "FROM", "TO", "WHY");
        plan.moves().stream()
                .limit(SHOWN_MAX)
                .forEach(move -> table.row(move.partition(), move.fromNodes(), move.toNodes(), move.reason()));
        table.print();
        if (plan.moves().size() > SHOWN_MAX) {
            Output.line("and " + (plan.moves().size() - SHOWN_MAX) + " more");
        }
    }

    private static boolean moves(ReplicaMoves.Move move) {
        return !move.toNodes().containsAll(move.fromNodes());
    }

    private static void await(ClusterAdmin admin, int node, NodeState state) throws InterruptedException {
        String shown = "";
        while (true) {
            NodeDescription status = find(admin.describe(), node);
            if (status == null) {
                Output.line("node " + node + " has left the cluster");
                return;
            }
            if (status.state() != state) {
                Output.line("node " + node + " is " + text(status.state()) + " now: another command has changed its"
                        + " state");
                return;
            }
            int left = status.replicas() + status.leaving();
            if (left == 0 && state == NodeState.DRAINING) {
                Output.line("node " + node + " has no replicas left");
                return;
            }
            String now = left + " replicas left on node " + node;
            if (!now.equals(shown)) {
                Output.line(now);
                shown = now;
            }
            Thread.sleep(POLL_MS);
        }
    }

    private static @Nullable NodeDescription find(ClusterDescription cluster, int node) {
        return cluster.nodes().stream()
                .filter(status -> status.id() == node)
                .findFirst()
                .orElse(null);
    }

    private static String text(NodeState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
