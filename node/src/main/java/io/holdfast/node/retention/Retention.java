package io.holdfast.node.retention;

import com.google.common.primitives.Longs;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.Positions;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Projects;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConsumerGroupPositions;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TrimCommand;
import io.holdfast.node.deletion.Cause;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.task.PendingWork;
import io.holdfast.record.WallClock;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes records that their topics do not need to keep, in partitions that this node leads: because of age or size, or because all groups
 * have finished them. A replicated trim deletes the records on all replicas at the same position. Disk space is freed in whole segments.
 *
 * <p>This class finds what is due, and {@link RecordHolders} decides what must stay. While a shard of the consumer groups does not answer,
 * records that depend on it are kept.
 */
public final class Retention implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final long ROUND_MS = 1000;
    /** Hibernated partitions are checked only in one of this many rounds. */
    private static final int ROUNDS_PER_HIBERNATED_CHECK = 30;

    private final ClusterState state;
    private final Function<Set<Long>, CompletableFuture<List<ConsumerGroupPositions>>> positionsIn;
    private final PendingWork<GroupId> trims;
    private final RecordHolders holders;
    private final Executor executor;
    private final RepeatedTask rounds;
    private final AtomicBoolean asking = new AtomicBoolean();
    private int round;

    /** @param positionsIn the positions of all consumer groups in the topics with these ids */
    public Retention(
            NodeContext node,
            Function<Set<Long>, CompletableFuture<List<ConsumerGroupPositions>>> positionsIn,
            PendingWork<GroupId> trims,
            RecordHolders holders) {
        this.state = node.state();
        this.positionsIn = positionsIn;
        this.trims = trims;
        this.holders = holders;
        this.executor = node.executor();
        rounds = new RepeatedTask(this::go, ROUND_MS, executor, node.timer());
    }

    private void go() {
        boolean includesHibernated = round++ % ROUNDS_PER_HIBERNATED_CHECK == 0;
        Map<Long, TopicRow> topics = new HashMap<>();
        state.image().topics().values().stream()
                .filter(topic -> !MetadataImage.isPlain(topic))
                .filter(topic -> TopicRole.permits(topic, TopicUse.EXPIRE))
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
                    if (candidate.dependsOnConsumerGroups()) {
                        candidates.add(candidate);
                    } else {
                        trim(candidate, RecordHolders.UNKNOWN);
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
        replica.writes().limits().setFull(rejects && isFull(config, replica));
        long byAge = dueByAge(state.image(), topic, replica);
        long bySize = dueBySize(config, replica);
        long keptSettled = keptSettledFrom(config, replica);
        long unsettled = holders.neededByQueueGroups(replica);
        long limit = Long.MAX_VALUE;
        if (config.getProtectUnsettled() || deletesSettled(config, unsettled)) {
            // A queue group that is deleted meanwhile holds no records, but it has not settled them.
            long settled =
                    deletesSettled(config, unsettled) ? Longs.min(unsettled, keptSettled, replica.stableOffset()) : 0;
            long due = Longs.max(byAge, bySize, settled);
            limit = replica.log().startWithout(config.getProtectUnsettled() ? Math.min(due, unsettled) : due);
        }
        return new Candidate(config, replica, byAge, bySize, keptSettled, unsettled, limit);
    }

    /** In a work queue, records wait for its one queue group, even if consumer groups have read them. */
    private static boolean deletesSettled(TopicConfig config, long unsettled) {
        return config.getSettled() == SettledRetention.SETTLED_RETENTION_INTEREST
                || (config.getSettled() == SettledRetention.SETTLED_RETENTION_WORK_QUEUE
                        && unsettled != RecordHolders.NONE);
    }

    /** The records before this offset are beyond the limits of age or size. */
    public static long retainedFrom(MetadataImage image, PartitionReplica replica) {
        TopicRow topic = image.topic(replica.group().group().topicId());
        return topic == null ? 0 : Math.max(dueByAge(image, topic, replica), dueBySize(topic.getConfig(), replica));
    }

    private static long dueByAge(MetadataImage image, TopicRow topic, PartitionReplica replica) {
        return topic.getConfig().hasRetainFor()
                ? replica.log().lowerBoundAt(WallClock.millis() - Projects.retainMs(image, topic))
                : 0;
    }

    private static long dueBySize(TopicConfig config, PartitionReplica replica) {
        long due = beyondSize(config, replica);
        return due > countedFrom(config, replica) ? due : 0;
    }

    /**
     * The first offset that counts for the limit of size. The copy of a compacted topic can have replaced records and tombstones that its
     * original has removed. So the copied records count only when the copy has removed these too.
     */
    private static long countedFrom(TopicConfig config, PartitionReplica replica) {
        long copiedEnd = replica.log().mirror().getPromotedAt();
        return config.hasCompaction()
                        && !config.getRejectWhenFull()
                        && !replica.compaction().isCleanBefore(copiedEnd)
                ? copiedEnd
                : 0;
    }

    private static long beyondSize(TopicConfig config, PartitionReplica replica) {
        return config.getRetainBytes() > 0 && !config.getRejectWhenFull()
                ? replica.log().offsetKeeping(config.getRetainBytes())
                : 0;
    }

    private static long keptSettledFrom(TopicConfig config, PartitionReplica replica) {
        return config.hasKeepSettledFor()
                ? replica.log().lowerBoundAt(WallClock.millis() - Durations.toMillis(config.getKeepSettledFor()))
                : Long.MAX_VALUE;
    }

    /** Whether a record beyond the size limit waits for a bound queue that does not take it. */
    private static boolean isHeldByRelay(PartitionReplica replica, long bytesMax) {
        return replica.relay().isBlocked()
                && replica.relay().needed() <= replica.log().offsetKeeping(bytesMax);
    }

    /** Aborted records alone fill no partition: consumer groups move past them only with a later record. */
    private static boolean isFull(TopicConfig config, PartitionReplica replica) {
        long first = Math.max(replica.log().firstOffset(), countedFrom(config, replica));
        // Retention keeps the object that crosses the limit, so a partition that it counted for would stay full.
        long from = config.getRejectWhenFull() ? first : replica.log().objectEnd(first);
        return config.getRetainBytes() > 0
                && replica.log().bytesFrom(from) >= config.getRetainBytes()
                && replica.log().recordsEnd(replica.highWatermark())
                        > replica.log().firstOffset();
    }

    /** Asks for the positions of the consumer groups, and trims. */
    private void ask(List<Candidate> candidates) {
        Set<Long> topicIds = candidates.stream()
                .map(candidate -> candidate.replica.group().group().topicId())
                .collect(Collectors.toSet());
        CompletableFuture<Void> registered = new CompletableFuture<>();
        CompletableFuture<List<ConsumerGroupPositions>> positions =
                registered.thenCompose(ok -> positionsIn.apply(topicIds));
        for (Candidate candidate : candidates) {
            trims.add(
                    candidate.replica.group().group(),
                    positions.thenComposeAsync(groups -> trim(candidate, unread(candidate.replica, groups)), executor));
        }
        registered.complete(null); // a seek must find each trim that has read the old position
        positions.whenComplete((ok, failure) -> {
            asking.set(false);
            if (failure != null) {
                LOG.info("retention waits for the positions of the consumer groups: {}", failure.getMessage());
            }
        });
    }

    /** The first offset that a consumer group still needs. */
    private static long unread(PartitionReplica replica, List<ConsumerGroupPositions> groups) {
        return groups.stream()
                .filter(group -> group.getTopicId() == replica.group().group().topicId())
                .map(group -> Positions.needed(group, replica.group().group().partition(), replica.log()::lowerBoundOf))
                .flatMapToLong(OptionalLong::stream)
                .min()
                .orElse(RecordHolders.NONE);
    }

    private CompletableFuture<Long> trim(Candidate candidate, long unread) {
        PartitionReplica replica = candidate.replica;
        return FutureFailures.caught(() -> {
                    TrimCommand trim = holders.planTrim(replica, candidate.due(unread), unread);
                    return trim == null
                            ? CompletableFuture.completedFuture(0L)
                            : replica.commands()
                                    .trim(trim.toBuilder()
                                            .setBeforeOffset(Math.min(trim.getBeforeOffset(), candidate.limit()))
                                            .build());
                })
                .exceptionally(failure -> {
                    LOG.debug("could not trim {} yet: {}", replica.group().group(), failure.getMessage());
                    return 0L;
                });
    }

    /**
     * A partition from which records may be deleted.
     *
     * @param byAge offset up to which age requires it
     * @param bySize offset up to which size requires it
     * @param keptSettled the first offset that stays although it is settled
     * @param unsettled the first offset that a queue group needs
     * @param limit no trim goes further; {@code Long.MAX_VALUE} if groups have no effect on the topic's records
     */
    private record Candidate(
            TopicConfig config,
            PartitionReplica replica,
            long byAge,
            long bySize,
            long keptSettled,
            long unsettled,
            long limit) {
        /** Whether their positions can change the result. To get them takes a request to each shard. */
        boolean dependsOnConsumerGroups() {
            return limit != Long.MAX_VALUE && limit > replica.log().firstOffset();
        }

        Map<Cause, Long> due(long unread) {
            long stable = replica.stableOffset();
            boolean hasGroups = Math.min(unsettled, unread) != RecordHolders.NONE;
            return Map.of(
                    Cause.AGE,
                    Math.min(byAge, stable),
                    Cause.SIZE,
                    Math.min(bySize, stable),
                    Cause.SETTLED,
                    deletesSettled(config, unsettled) && hasGroups ? Math.min(keptSettled, stable) : 0);
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
