package io.holdfast.node.subject.service;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.FormerHomes.FormerHome;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order of a subject that has changed its log, for one subscriber. A record is held back until the subscriber has read the
 * earlier logs of its subject, up to where they ended after the record was stored. That needs no clock. Logs can wait for each other, as when a subject returns. The
 * record with the earlier append time then goes first. In memory only. All methods run in {@code inOrder}.
 */
public final class HomeOrder {
    /** For this long after a move, writes that were on their way can still reach the earlier log. */
    static final long LATE_WRITES_MS = 60_000;

    private static final long CHECK_MS_MIN = 5;
    private static final long CHECK_MS_MAX = 1_000;

    private final Subscriber subscriber;
    private final Executor inOrder;
    private final Timer timer;

    /** The moves of which the subscriber has all earlier records. */
    private final Set<Move> finished = new HashSet<>(0);

    private final Map<GroupId, Ends> ends = new HashMap<>(0);

    /** The last hold of each partition. */
    private final Map<GroupId, Hold> holds = new HashMap<>(0);

    private boolean isCheckScheduled;
    private long checkMs = CHECK_MS_MIN;

    /** What the order depends on. */
    public interface Subscriber {
        /** The metadata by which it follows its topics. */
        MetadataImage image();

        /** The append time before which it wants no records. */
        long sinceMs();

        /** With its present offsets. Null if it does not follow the topic, or has stopped. */
        LogFollower.@Nullable Source source(long topicId);

        /** By partition, an offset after all records that were acknowledged before the call. */
        CompletableFuture<List<Long>> ends(long topicId);
    }

    /** A record that was read, and is not sent yet. */
    public record Unsent(long offset, Subject subject, long appendMs) {}

    /** Subjects have left a topic at this time, or earlier. */
    private record Move(long fromTopic, long atMs) {
        long completeMs() {
            return atMs + LATE_WRITES_MS;
        }
    }

    /** Where other topics ended, by their ids, after a partition had reached {@code untilOffset}. */
    private record Ends(long untilOffset, long askedMs, Map<Long, List<Long>> byTopic) {}

    private record Hold(Unsent record, List<Move> moves, Ends ends, CompletableFuture<Void> released) {
        /** Within a millisecond, the record that follows the later move is the later one. */
        static final Comparator<Hold> BY_AGE =
                Comparator.<Hold>comparingLong(hold -> hold.record.appendMs).thenComparingLong(Hold::lastMoveMs);

        long lastMoveMs() {
            return moves.stream()
                    .mapToLong(Move::atMs)
                    .filter(ms -> ms <= record.appendMs)
                    .max()
                    .orElse(0);
        }
    }

    public HomeOrder(Subscriber subscriber, Executor inOrder, Timer timer) {
        this.subscriber = subscriber;
        this.inOrder = inOrder;
        this.timer = timer;
    }

    /**
     * Completes with the number of records that may be sent now. If these are not all, the caller treats the next one as the end of the partition, and waits for {@link #released}.
     *
     * @param endOffset where the partition ended when they were read
     */
    public CompletableFuture<Integer> sendable(GroupId partition, List<Unsent> records, long endOffset) {
        release();
        List<List<Move>> moves = records.stream()
                .map(record -> movesBefore(partition.topicId(), record))
                .toList();
        Set<Long> earlier =
                moves.stream().flatMap(List::stream).map(Move::fromTopic).collect(Collectors.toSet());
        if (earlier.isEmpty()) {
            return CompletableFuture.completedFuture(records.size());
        }
        return lookUp(partition, earlier, records.get(0).offset, endOffset)
                .thenApplyAsync(
                        known -> {
                            ends.put(partition, known);
                            for (int i = 0; i < records.size(); i++) {
                                Hold hold = new Hold(records.get(i), moves.get(i), known, new CompletableFuture<>());
                                if (hold.record.offset >= known.untilOffset || !mayGo(hold)) {
                                    holds.put(partition, hold);
                                    checkMs = CHECK_MS_MIN;
                                    return i;
                                }
                            }
                            return records.size();
                        },
                        inOrder);
    }

    private List<Move> movesBefore(long topicId, Unsent record) {
        MetadataImage image = subscriber.image();
        List<Move> moves = new ArrayList<>(2);
        for (FormerHome former : image.homes().former().of(record.subject)) {
            if (former.endedMs() <= record.appendMs + HomeSubjects.CLOCK_MARGIN_MS) {
                moves.add(new Move(former.topicId(), former.endedMs()));
            }
        }
        // These two store a subject without listing it, so only the next home knows when it has left them.
        TopicRow fallback = image.topic(SubjectHomes.FALLBACK);
        Home named = image.homes().byName(record.subject.toString());
        TopicRow topic = image.topic(topicId);
        if (topic != null && !TopicRole.FALLBACK.isOf(topic)) {
            if (fallback != null) {
                moves.add(new Move(fallback.getTopicId(), topic.getClaimedMs()));
            }
            if (named != null) {
                moves.add(new Move(named.topic().getTopicId(), topic.getClaimedMs()));
            }
        }
        moves.removeIf(move -> move.fromTopic == topicId
                || move.atMs <= subscriber.sinceMs()
                || finished.contains(move)
                || subscriber.source(move.fromTopic) == null);
        return moves;
    }

    /** A record that is read again keeps its ends. Otherwise it could wait for a busy log forever. */
    private CompletableFuture<Ends> lookUp(GroupId partition, Set<Long> topicIds, long firstOffset, long endOffset) {
        Ends known = ends.get(partition);
        if (known != null
                && firstOffset < known.untilOffset
                && known.byTopic.keySet().containsAll(topicIds)) {
            return CompletableFuture.completedFuture(known);
        }
        Ends asked = new Ends(endOffset, WallClock.millis(), new ConcurrentHashMap<>());
        return GrpcFutures.all(topicIds.stream()
                        .map(id -> subscriber.ends(id).thenAccept(offsets -> asked.byTopic.put(id, offsets)))
                        .toList())
                .thenApply(ok -> asked);
    }

    private boolean mayGo(Hold hold) {
        for (Move move : hold.moves) {
            if (finished.contains(move)) {
                continue;
            }
            Predicate<Hold> isAfterMove = other -> other.record.appendMs > move.completeMs();
            if (hold.ends.askedMs > move.completeMs() && isRead(move.fromTopic, hold.ends, isAfterMove)) {
                finished.add(move);
            } else if (!isRead(move.fromTopic, hold.ends, other -> Hold.BY_AGE.compare(other, hold) >= 0)) {
                return false;
            }
        }
        return true;
    }

    /** Whether each partition of a topic is read up to its end, or up to a later record that is held back too. */
    private boolean isRead(long topicId, Ends known, Predicate<Hold> isLater) {
        LogFollower.Source source = subscriber.source(topicId);
        List<Long> offsets = Objects.requireNonNull(known.byTopic.get(topicId));
        return source == null
                || IntStream.range(0, offsets.size()).allMatch(partition -> {
                    // An added partition has only later records than the parent that it waits for.
                    int first = LogFollower.firstToRead(source, partition);
                    Hold other = holds.get(GroupId.ofPartition(topicId, first));
                    return source.next().getOrDefault(partition, 0L) >= offsets.get(partition)
                            || (other != null
                                    && source.next().getOrDefault(first, 0L) >= other.record.offset
                                    && isLater.test(other));
                });
    }

    /** Completes when the record at this offset is worth another read. Null if it is not held back. */
    public @Nullable CompletableFuture<Void> released(GroupId partition, long offset) {
        release();
        Hold hold = holds.get(partition);
        return hold != null && hold.record.offset == offset ? hold.released.copy() : null;
    }

    /** A subscriber passes the records of others without a read, so a timer checks too. */
    private void release() {
        for (Hold hold : holds.values()) {
            if (hold.released.isDone() || mayGo(hold)) {
                hold.released.complete(null);
            } else if (!isCheckScheduled) {
                isCheckScheduled = true;
                timer.schedule(() -> inOrder.execute(this::checkAgain), TimeUnit.MILLISECONDS.toNanos(checkMs));
            }
        }
    }

    private void checkAgain() {
        isCheckScheduled = false;
        checkMs = Math.min(2 * checkMs, CHECK_MS_MAX);
        release();
    }
}
