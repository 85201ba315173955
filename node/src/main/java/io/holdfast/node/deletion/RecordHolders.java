package io.holdfast.node.deletion;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.QueuePolicy;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.GroupSnapshotRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TrimCommand;
import io.holdfast.node.metadata.ClusterState;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Asks each {@link Holder} how far a leader may delete the records of its partition. Any thread; blocks only for the local disk. */
public final class RecordHolders {
    /** The first needed offset of a holder that has not answered. */
    public static final long UNKNOWN = 0;
    /** The first needed offset of a holder that needs no record. */
    public static final long NONE = Long.MAX_VALUE;

    /** Deleters look at a hibernated partition every 30 s. */
    private static final Duration REMEMBERED = Duration.ofSeconds(40);

    private final ClusterState state;
    private final BooleanSupplier isDiskFull;
    private final OriginalNeeds originals = new OriginalNeeds();
    /** Null while the protocols start. */
    private final AtomicReference<@Nullable SessionNeeds> sessions = new AtomicReference<>();

    private final Cache<Question, Hold> lastHolds =
            CacheBuilder.newBuilder().expireAfterWrite(REMEMBERED).build();

    /** A holder keeps the records from this offset on. */
    public record Hold(Holder holder, long offset) {}

    private record Question(GroupId partition, Cause cause) {}

    public RecordHolders(ClusterState state, BooleanSupplier isDiskFull) {
        this.state = state;
        this.isDiskFull = isDiskFull;
    }

    public OriginalNeeds originals() {
        return originals;
    }

    public void setSessions(SessionNeeds needs) {
        sessions.set(needs);
    }

    /** Until this call, a protocol may still bring sessions, so their records stay. */
    public void protocolsStarted() {
        sessions.compareAndSet(null, (topic, replica, yielded, due) -> NONE);
    }

    /** The offset before which records may go now, for a deleter that asks regularly. At most {@code dueOffset}. */
    public long deletableUntil(PartitionReplica replica, Cause cause, long dueOffset) {
        return deletableUntil(replica, Map.of(cause, dueOffset), UNKNOWN);
    }

    /**
     * The trim that may be proposed now; null if it would delete nothing.
     *
     * @param due for each cause, the offset before which it deletes records
     * @param unread the first offset that a consumer group needs, which only other nodes know
     */
    public @Nullable TrimCommand planTrim(PartitionReplica replica, Map<Cause, Long> due, long unread) {
        long before = replica.log().startWithout(deletableUntil(replica, due, unread));
        if (before <= replica.log().firstOffset()) {
            return null;
        }
        // A group can move back, and a snapshot can be saved, before the command is applied. So replicas check these
        // two again.
        TrimCommand.Builder trim = TrimCommand.newBuilder().setBeforeOffset(before);
        if (before > yielded(Holder.QUEUE_GROUP, topic(replica), due)) {
            trim.addAllQueueGroupIds(queueGroups(replica));
        }
        return trim.setSparesSnapshotsFrom(yielded(Holder.SNAPSHOT, topic(replica), due))
                .build();
    }

    /** Who is in the way of a single request to delete the records before an offset. */
    public Optional<Hold> obstacle(PartitionReplica replica, Cause cause, long dueOffset) {
        return Optional.ofNullable(
                holds(replica, Map.of(cause, dueOffset), UNKNOWN).get(cause));
    }

    /** The earliest hold that the regular deleters of this node have met at their last look. */
    public Optional<Hold> lastHold(GroupId partition) {
        return Arrays.stream(Cause.values())
                .map(cause -> lastHolds.getIfPresent(new Question(partition, cause)))
                .filter(Objects::nonNull)
                .min(Comparator.comparingLong(Hold::offset));
    }

    private long deletableUntil(PartitionReplica replica, Map<Cause, Long> due, long unread) {
        Map<Cause, Hold> holds = holds(replica, due, unread);
        for (Cause cause : due.keySet()) {
            lastHolds
                    .asMap()
                    .compute(new Question(replica.group().group(), cause), (question, last) -> holds.get(cause));
        }
        return Collections.max(limited(due, holds).values());
    }

    /** The earliest hold against each cause that has one. */
    private Map<Cause, Hold> holds(PartitionReplica replica, Map<Cause, Long> due, long unread) {
        TopicRow topic = topic(replica);
        long start = replica.log().firstOffset();
        Map<Cause, Hold> holds = new EnumMap<>(Cause.class);
        for (Holder holder : Holder.values()) {
            Map<Cause, Long> left = limited(due, holds);
            Map<Cause, Long> opposed = Maps.filterKeys(left, cause -> keeps(holder, cause, topic));
            long needed = opposed.isEmpty() ? NONE : Math.max(start, firstNeeded(holder, topic, replica, left, unread));
            opposed.forEach((cause, offset) -> {
                if (needed < offset) {
                    holds.put(cause, new Hold(holder, needed));
                }
            });
        }
        return holds;
    }

    private static Map<Cause, Long> limited(Map<Cause, Long> due, Map<Cause, Hold> holds) {
        Map<Cause, Long> left = new EnumMap<>(due);
        holds.forEach((cause, hold) -> left.put(cause, hold.offset));
        return left;
    }

    private long firstNeeded(
            Holder holder, TopicRow topic, PartitionReplica replica, Map<Cause, Long> due, long unread) {
        return switch (holder) {
            case QUEUE_GROUP -> neededByQueueGroups(replica);
            case CONSUMER_GROUP -> unread;
            case SNAPSHOT -> neededBySnapshots(replica);
            case BOUND_QUEUE -> replica.relay().needed();
            case ORIGINAL ->
                due.containsKey(Cause.OFFLOAD)
                        ? originals.firstLocal(topic, replica)
                        : originals.firstNeeded(topic, replica);
            case SESSION -> {
                SessionNeeds needs = sessions.get();
                // The sessions of a copy are older than its records, so only its source can tell what they need.
                boolean isCopy = TopicRole.COPY.isOf(topic) && SubjectHomes.storesSubjects(topic);
                yield needs == null || isCopy
                        ? UNKNOWN
                        : needs.firstNeeded(
                                topic, replica, yielded(holder, topic, due), searchEnd(topic, replica, due));
            }
            case BACKUP -> state.image().holds().keepRecords() ? 0 : NONE;
        };
    }

    /** A stream names no end of its removed records, so the search of the sessions would never stop. */
    private static long searchEnd(TopicRow topic, PartitionReplica replica, Map<Cause, Long> due) {
        long end = Collections.max(due.values());
        return topic.getConfig().hasStream()
                ? Math.min(end, replica.stream().describe().getFirstOffset())
                : end;
    }

    /** {@link #NONE} only if the partition has no queue group. */
    public long neededByQueueGroups(PartitionReplica replica) {
        List<Long> groups = queueGroups(replica);
        return groups.isEmpty() ? NONE : replica.queues().coordinator().views().needed(groups);
    }

    /** The ids of the queue groups that use a partition. */
    public List<Long> queueGroups(PartitionReplica replica) {
        return state.image().groupsUsing(replica.group().group()).stream()
                .filter(group -> !QueuePolicy.excludes(
                        group.getConfig(), replica.group().group().partition()))
                .map(GroupRow::getGroupId)
                .toList();
    }

    /** A snapshot has all records of a partition that is newer than itself, and no state there. */
    private long neededBySnapshots(PartitionReplica replica) {
        GroupId partition = replica.group().group();
        List<GroupSnapshotRow> snapshots = state.image().snapshots().of(partition.topicId());
        if (snapshots.isEmpty()) {
            return NONE;
        }
        return snapshots.stream().anyMatch(snapshot -> snapshot.getPartitions() <= partition.partition())
                ? 0
                : replica.queues().coordinator().snapshots().needed();
    }

    /** The offset before which records go even if this holder needs them. */
    private long yielded(Holder holder, TopicRow topic, Map<Cause, Long> due) {
        return Maps.filterKeys(due, cause -> !keeps(holder, cause, topic)).values().stream()
                .reduce(0L, Math::max);
    }

    private boolean keeps(Holder holder, Cause cause, TopicRow topic) {
        return holder.keepsAgainst(cause, topic, isDiskFull.getAsBoolean());
    }

    private TopicRow topic(PartitionReplica replica) {
        return Objects.requireNonNullElse(
                state.image().topicIncludingDeleted(replica.group().group().topicId()), TopicRow.getDefaultInstance());
    }
}
