package io.holdfast.node.monitor;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.Positions;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.QueueViews;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConsumerGroupPositions;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.consumer.ConsumerGroupProgress;
import io.holdfast.node.consumer.PartitionLag;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.DisplayNames;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.record.WallClock;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.DescribeQueueGroupResponse;
import io.holdfast.v1.GroupBacklog;
import io.holdfast.v1.GroupKind;
import io.holdfast.v1.QueuePartition;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Metrics of the remaining work of queue groups and consumer groups. Each node reports the partitions that it leads, so the sum over all
 * nodes is the total. The values are determined every ten seconds, independent of how often they are scraped. No partition is activated for
 * them. Any thread.
 */
public final class GroupFigures implements MultiCollector, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFigures.class);
    private static final long ROUND_MS = 10_000;
    /** Most groups that one node reports: those with the most remaining work. */
    private static final int GROUPS_MAX = 1000;

    private final NodeContext node;
    private final ClusterState state;
    private final ConsumerGroupProgress streams;
    private final Operation<DescribeQueueGroupRequest, DescribeQueueGroupResponse> describeQueue;
    private final Executor executor;
    private final RepeatedTask rounds;
    private final AtomicBoolean asking = new AtomicBoolean();
    /** Replaced as a whole, never modified. */
    private volatile Map<GroupId, Map<Name, Backlog>> backlogs = Map.of();
    /** For queue groups with dead letters: how many the description of the group has in the partitions that this node leads. */
    private final Map<Name, Long> kept = new ConcurrentHashMap<>();

    private record Name(GroupKind kind, String topic, String group) {}

    /**
     * The remaining work of a group in a partition.
     *
     * @param from first offset that the group has not finished
     * @param offsets the records, and the removed ones among them. Rates count these, because a removal is no progress of the group
     * @param oldestMs append time of that record; {@code Long.MAX_VALUE} if there is none
     * @param dead dead records that were not redriven
     */
    private record Backlog(
            long from,
            long records,
            long offsets,
            long oldestMs,
            long dead,

            long parked,
            long leased,
            long waiting,
            BacklogRates rates) {
        Backlog plus(Backlog other) {
            return new Backlog(
                    0,
                    records + other.records,
                    offsets + other.offsets,
                    Math.min(oldestMs, other.oldestMs),
                    dead + other.dead,
                    parked + other.parked,
                    leased + other.leased,
                    waiting + other.waiting,
                    rates.plus(other.rates));
        }
    }

    public GroupFigures(
            NodeContext node,
            ConsumerGroupProgress streams,
            Operation<DescribeQueueGroupRequest, DescribeQueueGroupResponse> describeQueue) {
        this.node = node;
        this.state = node.state();
        this.streams = streams;
        this.describeQueue = describeQueue;
        this.executor = node.executor();
        rounds = new RepeatedTask(this::go, ROUND_MS, executor, node.timer());
    }

    // ---- the partitions

    private void go() {
        if (asking.compareAndSet(false, true)) {
            streams.withOutsideMembers()
                    .exceptionally(failure -> {
                        LOG.debug("no metrics of consumer groups: {}", failure.getMessage());
                        return List.of();
                    })
                    .thenAcceptAsync(this::look, executor)
                    .whenComplete((ok, failure) -> {
                        asking.set(false);
                        if (failure != null) {
                            LOG.warn("the metrics of groups could not be updated", failure);
                        }
                    });
        }
    }

    private void look(List<ConsumerGroupPositions> positions) {
        Map<Long, List<ConsumerGroupPositions>> byTopic = new HashMap<>();
        positions.forEach(one -> byTopic.computeIfAbsent(one.getTopicId(), id -> new ArrayList<>())
                .add(one));
        Map<GroupId, Map<Name, Backlog>> looked = new HashMap<>();
        state.replicas().forEach((partition, replica) -> {
            TopicRow topic = state.image().topic(partition.topicId());
            if (topic != null && state.leads(replica)) {
                Map<Name, Backlog> before = backlogs.getOrDefault(partition, Map.of());
                Map<Name, Backlog> now = new HashMap<>();
                try {
                    for (GroupRow group : state.image().groups().of(topic.getName())) {
                        Name name = new Name(GroupKind.GROUP_KIND_QUEUE, topic.getName(), group.getName());
                        now.put(name, ofQueue(replica, group, before.get(name)));
                    }
                    for (ConsumerGroupPositions group : byTopic.getOrDefault(partition.topicId(), List.of())) {
                        Name name = new Name(GroupKind.GROUP_KIND_CONSUMER, topic.getName(), group.getGroup());
                        now.put(name, ofStream(replica, group, before.get(name)));
                    }
                } catch (Refusal | IOException e) {
                    LOG.debug("no metrics of groups in {}: {}", partition, e.getMessage());
                }
                if (!now.isEmpty()) {
                    looked.put(partition, now);
                }
            }
        });
        backlogs = looked;
        askWhatIsKept(looked);
    }

    /** A partition does not know which of its dead letters were purged. A description that accepts any replica activates none. */
    private void askWhatIsKept(Map<GroupId, Map<Name, Backlog>> looked) {
        Map<Name, Set<Integer>> withLetters = new HashMap<>();
        looked.forEach((partition, here) -> here.forEach((name, backlog) -> {
            if (backlog.dead > 0) {
                withLetters.computeIfAbsent(name, first -> new HashSet<>()).add(partition.partition());
            }
        }));
        kept.keySet().retainAll(withLetters.keySet());
        withLetters.forEach((name, partitions) -> FutureFailures.caught(() -> describeQueue.run(
                        node.ownRequest().withAnyReplica(true),
                        DescribeQueueGroupRequest.newBuilder()
                                .setTopic(name.topic)
                                .setName(name.group)
                                .build()))
                .thenAccept(described -> kept.put(
                        name,
                        described.getPartitionsList().stream()
                                .filter(one -> partitions.contains(one.getPartition()))
                                .mapToLong(QueuePartition::getDead)
                                .sum())));
    }

    private static Backlog ofQueue(PartitionReplica replica, GroupRow group, @Nullable Backlog before)
            throws IOException {
        QueueViews views = replica.queues().coordinator().views();
        QueuePartition counts = views.backlog(group.getGroupId());
        QueuePartition withRemoved = views.counts(group.getGroupId());
        long records = unsettled(counts);
        long offsets = records == 0 ? 0 : unsettled(withRemoved);
        long oldestMs = oldestMs(replica, counts.getFloor(), records, offsets, before);
        return new Backlog(
                counts.getFloor(),
                records,
                offsets,
                oldestMs,
                counts.getDead(),
                counts.getParked(),
                counts.getLeased(),
                counts.getWaiting(),
                // With a filter, the end of the log does not tell how many records have arrived for the group.
                rates(
                        replica,
                        withRemoved.getEnd(),
                        offsets,
                        GroupFilter.of(group.getConfig()).isSelective() ? null : before));
    }

    private static long unsettled(QueuePartition counts) {
        return counts.getReady() + counts.getLeased() + counts.getWaiting() + counts.getParked();
    }

    private static Backlog ofStream(PartitionReplica replica, ConsumerGroupPositions group, @Nullable Backlog before)
            throws IOException {
        PartitionLag lag = PartitionLag.of(
                replica, Positions.start(group, replica.group().group().partition()));
        long offsets = lag.records() == 0 ? 0 : replica.log().skipped().used(lag.from(), lag.end());
        return new Backlog(
                lag.from(),
                lag.records(),
                offsets,
                oldestMs(replica, lag.from(), lag.records(), offsets, before),
                0,
                0,
                0,
                0,
                rates(replica, lag.end(), offsets, before));
    }

    private static BacklogRates rates(PartitionReplica replica, long end, long offsets, @Nullable Backlog before) {
        long nanos = System.nanoTime();
        return before == null
                ? BacklogRates.unknown(end, nanos)
                : before.rates.next(
                        end,
                        nanos,
                        replica.log().skipped().used(Math.min(before.rates.end(), end), end),
                        before.offsets,
                        offsets);
    }

    /** The append time is read from disk, but only once for each record, unless records of the backlog are removed. */
    private static long oldestMs(
            PartitionReplica replica, long from, long records, long offsets, @Nullable Backlog before)
            throws IOException {
        if (records == 0) {
            return Long.MAX_VALUE;
        }
        return before != null
                        && before.from == from
                        && before.records > 0
                        && before.offsets - before.records == offsets - records
                ? before.oldestMs
                : replica.compaction().appendedMs(from);
    }

    // ---- the figures

    /**
     * The remaining work of groups in the partitions that this node leads.
     *
     * @param isWanted gets the names of a topic and a group
     */
    public List<GroupBacklog> backlogs(BiPredicate<String, String> isWanted) {
        Map<Name, Backlog> groups = new HashMap<>();
        backlogs.forEach((partition, here) -> {
            PartitionReplica replica = state.replica(partition);
            if (replica != null && state.leads(replica)) {
                here.forEach((name, backlog) -> groups.merge(name, backlog, Backlog::plus));
            }
        });
        groups.keySet().removeIf(name -> !isWanted.test(name.topic, name.group));
        long nowMs = WallClock.millis();
        return groups.entrySet().stream()
                .map(one -> toApi(one.getKey(), one.getValue(), nowMs))
                .toList();
    }

    private GroupBacklog toApi(Name name, Backlog backlog, long nowMs) {
        GroupBacklog.Builder answer = GroupBacklog.newBuilder()
                .setKind(name.kind)
                .setTopic(name.topic)
                .setGroup(name.group)
                .setRecords(backlog.records)
                .setLeased(backlog.leased)
                .setWaiting(backlog.waiting)
                .setParked(backlog.parked);
        backlog.rates.addTo(answer);
        GroupRow group =
                name.kind == GroupKind.GROUP_KIND_QUEUE ? state.image().groups().get(name.topic, name.group) : null;
        if (group != null) {
            answer.setDisplayName(DisplayNames.of(state.image(), group));
        }
        if (backlog.oldestMs < Long.MAX_VALUE) {
            answer.setOldestAge(Durations.fromMillis(Math.max(0, nowMs - backlog.oldestMs)));
        }
        return name.kind == GroupKind.GROUP_KIND_QUEUE
                ? answer.setDeadLetters(Math.min(backlog.dead, kept.getOrDefault(name, backlog.dead)))
                        .build()
                : answer.build();
    }

    @Override
    public MetricSnapshots collect() {
        List<GroupBacklog> groups = backlogs((topic, group) -> true).stream()
                .sorted(Comparator.comparingLong(one -> -one.getRecords() - one.getDeadLetters()))
                .limit(GROUPS_MAX)
                .toList();
        return MetricSnapshots.of(
                gauge(
                        "holdfast_group_lag_records",
                        "Records that a group has not finished, in partitions that this node leads. With a filter, it can be an upper bound.",
                        groups,
                        GroupBacklog::getRecords),
                gauge(
                        "holdfast_group_oldest_age_seconds",
                        "Age of the oldest record that a group has not finished; 0 if there is none.",
                        groups,
                        one -> Durations.toMillis(one.getOldestAge()) / 1000.0),
                gauge(
                        "holdfast_group_dead_letters",
                        "Dead records of a queue group that were neither redriven nor purged.",
                        groups.stream()
                                .filter(one -> one.getKind() == GroupKind.GROUP_KIND_QUEUE)
                                .toList(),
                        GroupBacklog::getDeadLetters));
    }

    private static GaugeSnapshot gauge(
            String name, String help, List<GroupBacklog> groups, ToDoubleFunction<GroupBacklog> value) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
        for (GroupBacklog one : groups) {
            String kind = one.getKind() == GroupKind.GROUP_KIND_QUEUE ? "queue" : "stream";
            gauge.dataPoint(GaugeDataPointSnapshot.builder()
                    .labels(Labels.of("kind", kind, "topic", one.getTopic(), "group", one.getGroup()))
                    .value(value.applyAsDouble(one))
                    .build());
        }
        return gauge.build();
    }

    @Override
    public void close() {
        rounds.close();
    }
}
