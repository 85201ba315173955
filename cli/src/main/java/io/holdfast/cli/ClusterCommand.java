package io.holdfast.cli;

import io.holdfast.client.ClusterAdmin;
import io.holdfast.client.ClusterDescription;
import io.holdfast.client.ClusterEvent;
import io.holdfast.client.EngineStatus;
import io.holdfast.client.FeatureLevels;
import io.holdfast.client.HealthDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Commands about the whole cluster. */
@Command(
        name = "cluster",
        subcommands = {
            ClusterInitCommand.class,
            MetricsCommand.class,
            BacklogsCommand.class,
            EngineCommand.class,
            RecoverCommand.class
        },
        addMethodSubcommands = false,
        description =
                "Shows the state, the load and the events of the cluster, changes its engine, and completes upgrades.")
final class ClusterCommand extends CommandGroup {
    private static final Duration EVENT_WAIT = Duration.ofSeconds(3);

    @Command(
            description = {
                "Shows nodes, leaders and replicas.",
                "",
                "Exit code 1 if a node is unreachable, a replica is damaged, or a partition has no majority."
            })
    int status(
            @Mixin ConnectOptions connect,
            @Option(names = "--replicas", description = "List every replica of every node.") boolean replicas) {
        try (HoldfastClient client = connect.connect()) {
            ClusterAdmin admin = client.cluster();
            ClusterDescription cluster = admin.describe();
            Output.line("cluster " + cluster.id() + ": " + cluster.topics()
                    + " topics, "
                    + cluster.partitions() + " partitions, metadata leader "
                    + (cluster.metadataLeader() == 0 ? "none" : "node " + cluster.metadataLeader())
                    + ", feature level " + cluster.featureLevel() + move(admin, cluster));
            boolean healthy = cluster.metadataLeader() != 0;
            Table nodes = new Table(
                    "NODE",
                    "ADDRESS",
                    "RACK",
                    "VERSION",
                    "STATE",
                    "LEADS",
                    "FOLLOWS",
                    "HIBERNATED",
                    "JOINING",
                    "DAMAGED",
                    "BYTES");
            Table all = new Table(
                    "NODE", "PARTITION", "ROLE", "TERM", "START", "END", "APPLIED", "COMMITTED", "BYTES", "DAMAGE");
            for (NodeDescription status : cluster.nodes()) {
                Map<ReplicaRole, Integer> roles = new EnumMap<>(ReplicaRole.class);
                long bytes = 0;
                String state = status.reachable() ? "up" : "unreachable";
                if (status.reachable()) {
                    try {
                        for (ReplicaDescription replica :
                                admin.describe(status.address()).replicas()) {
                            roles.merge(replica.role(), 1, Integer::sum);
                            bytes += replica.bytesOnDisk();
                            addReplica(all, status.id(), replica);
                        }
                    } catch (HoldfastException e) {
                        state = "starting";
                    }
                }
                int damaged = roles.getOrDefault(ReplicaRole.DAMAGED, 0);
                healthy &= state.equals("up") && damaged == 0;
                nodes.row(
                        status.id(),
                        status.address(),
                        status.rack().isEmpty() ? "-" : status.rack(),
                        status.version(),
                        state,
                        roles.getOrDefault(ReplicaRole.LEADER, 0),
                        roles.getOrDefault(ReplicaRole.FOLLOWER, 0),
                        roles.getOrDefault(ReplicaRole.HIBERNATED, 0),
                        roles.getOrDefault(ReplicaRole.JOINING, 0),
                        damaged,
                        bytes);
            }
            nodes.print();
            if (replicas) {
                Output.line("");
                all.print();
            }
            HealthDescription health = admin.health();
            HealthText.summary(health).forEach(Output::line);
            return healthy && health.unavailable() == 0 ? 0 : Main.EXIT_FAILED;
        }
    }

    /** The progress of a move to another engine; empty if there is none. */
    private static String move(ClusterAdmin admin, ClusterDescription cluster) {
        if (cluster.metadataLeader() == 0) {
            return "";
        }
        EngineStatus engine = admin.engine();
        return engine.left() == 0 ? "" : "; " + EngineText.progress(engine);
    }

    @Command(
            description = {
                "Enables the features of a new version. Run it after all nodes run that version.",
                "Before this you can go back to the previous version; afterwards you cannot."
            })
    int upgrade(
            @Mixin ConnectOptions connect,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            FeatureLevels level =
                    plan ? client.cluster().featureLevels() : client.cluster().raiseFeatureLevel();
            Output.line(
                    level.current() == level.highest()
                            ? "the feature level is " + level.highest() + ", the highest that all nodes know"
                            : (plan ? "would raise" : "raised") + " the feature level from " + level.current() + " to "
                                    + level.highest());
            if (!level.heldBackBy().isEmpty()) {
                Output.line("older versions run on nodes " + level.heldBackBy());
            }
        }
        return 0;
    }

    @Command(description = "Shows the latest events of the cluster with their reasons, oldest first.")
    int events(
            @Mixin ConnectOptions connect,
            @Option(
                            names = {"-f", "--follow"},
                            description = "Keep printing new events, until you press Ctrl-C.")
                    boolean follow) {
        try (HoldfastClient client = connect.connect()) {
            long after = 0;
            do {
                for (ClusterEvent event : client.cluster().events(after, follow ? EVENT_WAIT : Duration.ZERO)) {
                    Output.line(event.time() + "  " + event.displayText());
                    after = event.number();
                }
            } while (follow);
        }
        return 0;
    }

    private static void addReplica(Table table, int node, ReplicaDescription replica) {
        table.row(
                node,
                replica.partition(),
                replica.role().name().toLowerCase(Locale.ROOT),
                replica.term(),
                replica.logStartOffset(),
                replica.highWatermark(),
                replica.appliedIndex(),
                replica.committedIndex(),
                replica.bytesOnDisk(),
                replica.damage());
    }
}
