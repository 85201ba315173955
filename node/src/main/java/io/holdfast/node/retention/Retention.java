package io.holdfast.node.retention;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.Positions;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.metadata.Projects;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConsumerGroupPositions;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.GroupSnapshotRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TrimCommand;
import io.holdfast.node.consumer.ConsumerGroupProgress;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.record.WallClock;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes records that their topics do not need to keep, in partitions that this node leads: because of age or size, or because all groups
 * have finished them. A replicated trim deletes the records on all replicas at the same position. Disk space is freed in whole segments.
 *
 * <p>The rule: a record is deleted if age or size require it, or if all groups have finished it and the topic deletes such records. If the
 * topic protects unsettled records, none is deleted before all groups have finished it. A queue group has finished the records it has
 * settled; a consumer group, those before its committed offset. While a shard of the consumer groups does not answer, records that depend
 * on it are kept.
 *
 * <p>Snapshots of queue groups keep their records against all of this, except against the size limit of a topic that does not protect
 * unsettled records: that limit protects the disk. Sessions keep records through {@link AwaitedRecords}. The hold of a backup keeps all
 * records, unless the disk is nearly full.
 */
public final class Retention implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final long ROUND_MS = 1000;
    /** Hibernated partitions are checked only in one of this many rounds. */
    private static final int ROUNDS_PER_HIBERNATED_CHECK = 30;

    private final ClusterState state;
    private final ConsumerGroupProgress streams;
    private final AwaitedRecords awaited;
    private final BooleanSupplier isDiskFull;
    private final Executor executor;
    private final RepeatedTask rounds;
    private final AtomicBoolean asking = new AtomicBoolean();
    private int round;

    public Retention(
            ClusterState state,
            ConsumerGroupProgress streams,
            AwaitedRecords awaited,
            BooleanSupplier isDiskFull,
            Executor executor,
            ScheduledExecutorService timer) {
        this.state = state;
        this.streams = streams;
        this.awaited = awaited;
        this.isDiskFull = isDiskFull;
        this.executor = executor;
        rounds = new RepeatedTask(this::go, ROUND_MS, executor, timer);
    }

    private void go() {
        boolean includesHibernated = round++ % ROUNDS_PER_HIBERNATED_CHECK == 0;
        Map<Long, TopicRow> topics = new HashMap<>();
        state.image().topics().values().stream()
                .filter(topic -> topic.hasConfig() && !topic.getConfig().equals(TopicConfig.getDefaultInstance()))
                .filter(topic -> !Mirrors.isReadOnly(topic)) // its source decides
                .forEach(topic -> topics.put(topic.getTopicId(), topic));
        List<Candidate> candidates = new ArrayList<>();
        state.replicas().forEach((group, replica) -> {
            TopicRow topic = topics.get(group.topicId());
            replica.writes()
                    .limits()
                    .setRate(topic == null ? 0 : topic.getConfig().getPublishBytesPerSecond());
            if (topic == null || topic.getConfig().hasStream()) {
                replica.writes().limits().setFull(false);
            } else if (state.leads(replica) && (replica.isOpen() || includesHibernated)) {
                try {
                    Candidate candidate = look(topic, replica);
                    if (!candidate.dependsOnGroups()) {
                        trim(candidate, candidate.limit, List.of());
                    } else if (candidate.limitAtMost() > replica.log().startOffset()) {
                        candidates.add(candidate);
                    }
                } catch (Refusal e) {
                    LOG.debug("cannot apply the retention of {} yet: {}", group, e.message());
                }
            }
        });
        if (!candidates.isEmpty() && asking.compareAndSet(false, true)) {
            ask(candidates);
        }
    }

    private Candidate look(TopicRow topic, PartitionReplica replica) {
        TopicConfig config = topic.getConfig();
        boolean rejects = config.getRejectWhenFull()
                || config.getProtectUnsettled()
                || isHeldByRelay(replica, config.getRetainBytes());
        replica.writes().limits().setFull(rejects && isFull(replica, config.getRetainBytes()));
        long limit = replica.log().startOffset();
        if (config.hasRetainFor()) {
            long oldest = WallClock.millis() - Projects.retainMs(state.image(), topic);
            limit = Math.max(limit, replica.log().offsetAt(oldest));
        }
        long bySize = config.getRetainBytes() > 0 && !config.getRejectWhenFull()
                ? replica.log().offsetKeeping(config.getRetainBytes())
                : 0;
        List<Long> groups = state.image().groupsUsing(replica.group().group()).stream()
                .map(GroupRow::getGroupId)
                .toList();
        OptionalLong settled = groups.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(replica.queues().coordinator().views().needed(groups));
        return new Candidate(topic, replica, Math.max(limit, bySize), limit, bySize, groups, settled);
    }

    /** Whether a record beyond the size limit waits for a bound queue that does not take it. */
    private static boolean isHeldByRelay(PartitionReplica replica, long bytesMax) {
        return replica.relay().isBlocked()
                && replica.relay().needed() <= replica.log().offsetKeeping(bytesMax);
    }

    /** Aborted records alone fill no partition: consumer groups move past them only with a later record. */
    private static boolean isFull(PartitionReplica replica, long bytesMax) {
        return bytesMax > 0
                && replica.log().bytesKept() >= bytesMax
                && replica.log().recordsEnd(replica.highWatermark())
                        > replica.log().startOffset();
    }

    /** Asks for the positions of the consumer groups, and trims. */
    private void ask(List<Candidate> candidates) {
        Set<Long> topicIds = candidates.stream()
                .map(candidate -> candidate.replica.group().group().topicId())
                .collect(Collectors.toSet());
        streams.of(topicIds)
                .thenAcceptAsync(
                        groups -> {
                            for (Candidate candidate : candidates) {
                                long to = candidate.limit(read(candidate.replica, groups));
                                boolean byAge = !candidate.config().getProtectUnsettled() && to == candidate.limit;
                                trim(candidate, to, byAge ? List.of() : candidate.queueGroupIds);
                            }
                        },
                        executor)
                .whenComplete((ok, failure) -> {
                    asking.set(false);
                    if (failure != null) {
                        LOG.info("retention waits for the positions of the consumer groups: {}", failure.getMessage());
                    }
                });
    }

    /** The first offset that a consumer group still needs; empty if there is no such group. */
    private static OptionalLong read(PartitionReplica replica, List<ConsumerGroupPositions> groups) {
        return groups.stream()
                .filter(group -> group.getTopicId() == replica.group().group().topicId())
                .map(group -> Positions.needed(group, replica.group().group().partition(), replica.log()::offsetOf))
                .flatMapToLong(OptionalLong::stream)
                .min();
    }

    private void trim(Candidate candidate, long beforeOffset, List<Long> queueGroupIds) {
        PartitionReplica replica = candidate.replica;
        long start = replica.log().startOffset();
        long sparedFrom = candidate.config().getProtectUnsettled() ? 0 : candidate.bySize;
        long before = Math.min(
                beforeOffset, Math.min(replica.stableOffset(), replica.relay().needed()));
        if (before > start) {
            before = Math.min(before, Math.max(sparedFrom, neededBySnapshots(replica)));
        }
        before = awaited.deletableUntil(candidate.topic, replica, before, candidate.byAge, candidate.bySize);
        if (before <= start || (state.image().holds().keepRecords() && !isDiskFull.getAsBoolean())) {
            return;
        }
        TrimCommand.Builder trim =
                TrimCommand.newBuilder().setBeforeOffset(before).addAllQueueGroupIds(queueGroupIds);
        if (state.image().supports(FeatureLevel.SECOND)) { // a snapshot can be saved before the command is applied
            trim.setSparesSnapshotsFrom(sparedFrom);
        }
        replica.commands().trim(trim.build()).exceptionally(failure -> {
            LOG.debug("could not trim {} yet: {}", replica.group().group(), failure.getMessage());
            return 0L;
        });
    }

    /** A snapshot has all records of a partition that is newer than itself, and no state there. */
    private long neededBySnapshots(PartitionReplica replica) {
        GroupId partition = replica.group().group();
        List<GroupSnapshotRow> snapshots = state.image().snapshots().of(partition.topicId());
        if (snapshots.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return snapshots.stream().anyMatch(snapshot -> snapshot.getPartitions() <= partition.partition())
                ? 0
                : replica.queues().coordinator().snapshots().needed();
    }

    /**
     * A partition from which records may be deleted.
     *
     * @param limit offset up to which age or size require it
     * @param byAge offset up to which age requires it
     * @param bySize offset up to which size requires it
     * @param settled offset up to which all queue groups have settled; empty if there are none
     */
    private record Candidate(
            TopicRow topic,
            PartitionReplica replica,
            long limit,
            long byAge,
            long bySize,
            List<Long> queueGroupIds,
            OptionalLong settled) {
        TopicConfig config() {
            return topic.getConfig();
        }

        boolean dependsOnGroups() {
            return config().getProtectUnsettled() || settledGo();
        }

        /** In a work queue, records wait for its one queue group, even if consumer groups have read them. */
        private boolean settledGo() {
            return config().getSettled() == SettledRetention.SETTLED_RETENTION_INTEREST
                    || (config().getSettled() == SettledRetention.SETTLED_RETENTION_WORK_QUEUE && settled.isPresent());
        }

        /** The offset up to which records could be deleted if no consumer group needed any. */
        long limitAtMost() {
            return Math.max(limit, limit(OptionalLong.of(Long.MAX_VALUE)));
        }

        /** @param read offset up to which all consumer groups have read; empty if there are none */
        long limit(OptionalLong read) {
            if (settled.isEmpty() && read.isEmpty()) {
                return limit;
            }
            long done = Math.min(
                    replica.stableOffset(), Math.min(settled.orElse(Long.MAX_VALUE), read.orElse(Long.MAX_VALUE)));
            long to = settledGo() ? Math.max(limit, done) : limit;
            return config().getProtectUnsettled() ? Math.min(to, done) : to;
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
