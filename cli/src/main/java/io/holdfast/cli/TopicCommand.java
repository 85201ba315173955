package io.holdfast.cli;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.PartitionKeys;
import io.holdfast.client.Position;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.ReplicaTier;
import io.holdfast.client.Replication;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.node.config.ConfigException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Topics. */
@Command(
        name = "topic",
        addMethodSubcommands = false,
        description = "Creates, lists, describes, changes, trims and deletes topics.")
final class TopicCommand extends CommandGroup {
    @Command(description = "Creates a topic. Returns when all its partitions accept records.")
    int create(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC", description = "Name: 1 to 249 characters of a-z A-Z 0-9 . _ -")
                    String topic,
            @Option(
                            names = {"-p", "--partitions"},
                            converter = Arguments.FromOne.class,
                            defaultValue = "1",
                            description = "Number of partitions. Default: ${DEFAULT-VALUE}.")
                    int partitions,
            @Option(
                            names = {"-r", "--replicas"},
                            converter = Arguments.FromOne.class,
                            description =
                                    "Copies of each partition: 1, 3 or 5. Default: 3, or 1 until the cluster has three nodes.")
                    @Nullable
                    Integer replicas,
            @Mixin TopicOptions options) {
        TopicConfig config = options.applyTo(
                        TopicConfig.builder().partitions(partitions).replicas(replicas == null ? 0 : replicas))
                .build();
        try (HoldfastClient client = connect.connect()) {
            Topic created = client.topics().create(topic, config);
            Output.line("created " + created.name() + ": " + created.config().partitions() + " partitions, "
                    + created.config().replicas() + " replicas"
                    + TopicOptions.text(created.config()));
        }
        return 0;
    }

    @Command(
            description = {
                "Changes the settings of a topic. It makes all changes or none. Settings that are not given stay as they are.",
                "New replicas are copied in the background: see holdfast node list. A topic that has had records gets more"
                        + " partitions only with --move-keys, unless it was created with --partitioner ranges. Then readers,"
                        + " consumer groups and ordered queue groups still get the records of each key in order."
            })
    int update(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Option(
                            names = {"-p", "--partitions"},
                            converter = Arguments.FromOne.class,
                            description = "New number of partitions. It can only grow.")
                    @Nullable
                    Integer partitions,
            @Option(
                            names = {"-r", "--replicas"},
                            converter = Arguments.FromOne.class,
                            description = "Copies of each partition: 1, 3 or 5.")
                    @Nullable
                    Integer replicas,
            @Option(
                            names = "--move-keys",
                            description = "Accept that new partitions move most keys away from their older records."
                                    + " These keys lose their order, and compaction keeps their old values.")
                    boolean moveKeys,
            @Mixin TopicOptions options) {
        try (HoldfastClient client = connect.connect()) {
            Consumer<TopicConfig.Builder> change = config -> {
                TopicConfig before = config.build();
                if (options.applyTo(config).build().partitioner() != before.partitioner()) {
                    throw new ConfigException("create a new topic for another partitioner: it cannot be changed");
                }
                if (partitions != null) {
                    config.partitions(partitions);
                }
                if (replicas != null) {
                    config.replicas(replicas);
                }
            };
            Topic updated = moveKeys
                    ? client.topics().updateMovingKeys(topic, change)
                    : client.topics().update(topic, change);
            Output.line(topic + ": " + updated.config().partitions() + " partitions, "
                    + updated.config().replicas() + " replicas" + TopicOptions.text(updated.config()));
        }
        return 0;
    }

    @Command(description = "Lists topics with their partitions and replicas.")
    int list(
            @Mixin ConnectOptions connect,
            @Parameters(
                            paramLabel = "PREFIX",
                            arity = "0..1",
                            defaultValue = "",
                            description = "Only topics whose names start with this.")
                    String prefix) {
        try (HoldfastClient client = connect.connect()) {
            Table table = new Table("TOPIC", "PARTITIONS", "REPLICAS");
            for (Topic topic : client.topics().list(prefix)) {
                table.row(
                        topic.name(),
                        topic.config().partitions(),
                        topic.config().replicas());
            }
            table.print();
        }
        return 0;
    }

    @Command(
            description = "Shows the settings of a topic, and the leader, replicas, offsets and size of each partition."
                    + " END is the end for readers. A line after the table names each open transaction that holds it back,"
                    + " and each partition with replicas that are not in sync.")
    int describe(@Mixin ConnectOptions connect, @Parameters(paramLabel = "TOPIC") String name) {
        try (HoldfastClient client = connect.connect()) {
            Topic topic = client.topics().get(name);
            int partitions = topic.config().partitions();
            Map<Integer, ReplicaDescription> sizes = new HashMap<>();
            for (NodeDescription node : client.cluster().describe().nodes()) {
                addSizes(client, node.address(), name, sizes);
            }
            Map<Integer, Replication> impaired = new TreeMap<>();
            client.cluster().health().impaired().forEach((partition, replication) -> {
                if (partition.topic().equals(name)) {
                    impaired.put(partition.partition(), replication);
                }
            });
            boolean hasLeaders = impaired.values().stream().allMatch(Replication::isAvailable);
            List<?> starts = hasLeaders
                    ? client.topics().offsets(name, Position.earliest())
                    : ofReplicas(sizes, partitions, ReplicaDescription::logStartOffset);
            List<?> ends = hasLeaders
                    ? client.topics().offsets(name, Position.latest())
                    : ofReplicas(sizes, partitions, ReplicaDescription::stableOffset);
            Output.line(name + ": " + partitions + " partitions, "
                    + topic.config().replicas() + " replicas, id " + topic.id()
                    + TopicOptions.text(topic.config()));
            Table table = new Table("PARTITION", "LEADER", "REPLICAS", "START", "END", "BYTES", "SPLIT FROM");
            for (PartitionDescription route : client.topics().partitions(name)) {
                int p = route.partition().partition();
                ReplicaDescription size = sizes.get(p);
                PartitionKeys.Split split = route.keys().split();
                table.row(
                        p,
                        route.leaderNode() == 0 ? "none" : route.leaderNode(),
                        route.replicaNodes(),
                        starts.get(p),
                        ends.get(p),
                        size == null ? "?" : size.bytesOnDisk(),
                        split == null ? "" : split.parent() + " at " + split.parentEnd());
            }
            table.print();
            new TreeMap<>(sizes).values().forEach(TopicCommand::printStableOffset);
            new TreeMap<>(sizes).values().forEach(TopicCommand::printTier);
            new TreeMap<>(sizes).values().forEach(TopicCommand::printHolder);
            impaired.forEach((p, replication) -> Output.line("partition " + p + ": " + HealthText.of(replication)));
        }
        return 0;
    }

    /** An offset of each partition as a replica has it, for a topic of which not all partitions can answer. */
    private static List<String> ofReplicas(
            Map<Integer, ReplicaDescription> replicas, int partitions, ToLongFunction<ReplicaDescription> offset) {
        return IntStream.range(0, partitions)
                .mapToObj(p -> replicas.containsKey(p) ? Long.toString(offset.applyAsLong(replicas.get(p))) : "?")
                .toList();
    }

    private static void printStableOffset(ReplicaDescription replica) {
        if (replica.stableOffset() < replica.highWatermark()) {
            Output.line("partition " + replica.partition().partition() + ": readers stop at the stable offset "
                    + replica.stableOffset() + " of " + replica.highWatermark() + " until "
                    + (replica.oldestTransaction().isEmpty()
                            ? "a transaction"
                            : "the transaction of '" + replica.oldestTransaction() + "'")
                    + " ends");
        }
    }

    private static void printTier(ReplicaDescription replica) {
        ReplicaTier tier = replica.tier();
        if (tier != null && tier.objects() > 0) {
            Output.line("partition " + replica.partition().partition() + ": the records before offset "
                    + tier.localStartOffset() + " are in the tier, in " + tier.objects() + " objects with "
                    + tier.bytes() + " bytes");
        }
    }

    private static void printHolder(ReplicaDescription replica) {
        if (!replica.heldBy().isEmpty()) {
            Output.line("partition " + replica.partition().partition() + ": the records from offset "
                    + replica.heldFromOffset() + " on are kept for " + replica.heldBy());
        }
    }

    private static void addSizes(
            HoldfastClient client, String address, String topic, Map<Integer, ReplicaDescription> sizes) {
        try {
            for (ReplicaDescription replica : client.cluster().describe(address).replicas()) {
                if (replica.partition().topic().equals(topic)) {
                    sizes.merge(
                            replica.partition().partition(),
                            replica,
                            (first, next) -> next.role() == ReplicaRole.LEADER
                                            || !next.heldBy().isEmpty() // the leader of a hibernated partition
                                            || (first.role() != ReplicaRole.LEADER
                                                    && next.highWatermark() > first.highWatermark())
                                    ? next
                                    : first);
                }
            }
        } catch (HoldfastException e) {
            Output.error("node at " + address + " does not answer");
        }
    }

    @Command(description = "Deletes a topic and all its records. This cannot be undone.")
    int delete(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            if (plan) {
                int partitions = client.topics().get(topic).config().partitions();
                List<TopicPartition> all = IntStream.range(0, partitions)
                        .mapToObj(p -> TopicPartition.of(topic, p))
                        .toList();
                long records = client.topics().countBefore(all, Position.latest());
                Output.line("would delete " + topic + ": " + partitions + " partitions, " + records + " records");
            } else {
                client.topics().delete(topic);
                Output.line("deleted " + topic);
            }
        }
        return 0;
    }

    @Command(
            description = "Deletes the records of a partition before an offset, and frees their space. This cannot"
                    + " be undone.")
    int trim(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "PARTITION") int partition,
            @Parameters(paramLabel = "OFFSET", description = "First offset to keep.") long offset,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            if (plan) {
                long count = client.topics()
                        .countBefore(List.of(TopicPartition.of(topic, partition)), Position.offset(offset));
                Output.line("would trim " + count + " records of " + topic + "/" + partition);
            } else {
                Output.line(topic + "/" + partition + " starts at "
                        + client.topics().trim(TopicPartition.of(topic, partition), offset));
            }
        }
        return 0;
    }
}
