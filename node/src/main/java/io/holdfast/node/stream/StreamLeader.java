package io.holdfast.node.stream;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.SharedCall;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.StreamGroups;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.stream.ReplicaStream;
import io.holdfast.consensus.stream.StreamFilter;
import io.holdfast.consensus.stream.StreamSearch;
import io.holdfast.internal.v1.StreamCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.deletion.Cause;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Removes records from one stream that this node leads, and releases them from its log. Any thread. */
final class StreamLeader {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final Duration PAUSE = Duration.ofMillis(50);
    /** A bound queue needs each new record for a moment. Clients of JetStream wait 2 s. */
    private static final Duration HOLDER_PATIENCE = Duration.ofSeconds(1);

    private static final String ERASE_RULE = "erase";

    private final NodeContext node;
    private final Resources resources;
    private final PartitionReplica replica;
    private final ReplicaStream stream;
    private final SharedCall<Void> catchUps = new SharedCall<>(this::sweepAndEnforce);
    private final SharedCall<Void> releases = new SharedCall<>(this::releaseAll);

    /** Null before the first sweep, and after a failure. Only the running catch-up uses it. */
    private @Nullable SettledSweep sweep;

    /** What the streams of a node share. */
    record Resources(NodeContext node, MetadataRefresh metadata, RecordHolders holders) {}

    StreamLeader(Resources resources, PartitionReplica replica) {
        this.resources = resources;
        this.replica = replica;
        node = resources.node;
        stream = replica.stream();
    }

    private TopicRow topic() {
        return Objects.requireNonNullElse(
                node.state()
                        .image()
                        .topicIncludingDeleted(replica.group().group().topicId()),
                TopicRow.getDefaultInstance());
    }

    /** Completes when all records are removed that the settings and the settlements so far do not keep. */
    CompletableFuture<Void> catchUp() {
        return catchUps.ask();
    }

    private CompletableFuture<Void> sweepAndEnforce() {
        long nowMs = replica.nowMs();
        long end = replica.stableOffset();
        // A group that this node does not know yet may want the records.
        CompletableFuture<Void> swept = StreamGroups.deletesSettled(topic())
                ? resources.metadata.refreshed().thenComposeAsync(ok -> sweep(end), node.executor())
                : DONE;
        return swept.thenCompose(ok -> enforce(nowMs));
    }

    private CompletableFuture<Void> sweep(long end) {
        SettledSweep current = sweep == null ? new SettledSweep(replica) : sweep;
        sweep = null;
        return sweep(current, end, StreamGroups::deletesSettled).thenRun(() -> sweep = current);
    }

    /** A backup can have records that were settled just before its cut. They must not count for the limits, which remove the oldest ones. */
    CompletableFuture<Void> sweepRestored() {
        long end = replica.highWatermark();
        return resources
                .metadata
                .refreshed()
                .thenComposeAsync(
                        ok -> sweep(new SettledSweep(replica), end, StreamGroups::hasSettledRetention),
                        node.executor());
    }

    private CompletableFuture<Void> sweep(SettledSweep current, long end, Predicate<TopicRow> applies) {
        current.update(
                List.copyOf(node.state().image().groupsUsing(replica.group().group())), end);
        // Asked after the groups, because a later snapshot cannot need what they had finished.
        current.stopAt(resources.holders.deletableUntil(replica, Cause.STREAM_SETTLED, end));
        return removeSettled(current, applies);
    }

    private CompletableFuture<Void> removeSettled(SettledSweep current, Predicate<TopicRow> applies) {
        return current.isDone() || !applies.test(topic())
                ? DONE
                : remove(current.next(StreamGroups.isWorkQueue(topic())))
                        .thenComposeAsync(count -> removeSettled(current, applies), node.executor());
    }

    private CompletableFuture<Void> enforce(long timeMs) {
        return stream.needsEnforcing(timeMs)
                ? paced(stream::remove).thenComposeAsync(ok -> enforce(timeMs), node.executor())
                : DONE;
    }

    /** Completes with how many of the records were there. */
    CompletableFuture<Long> remove(long... offsets) {
        return offsets.length == 0 ? CompletableFuture.completedFuture(0L) : paced(() -> stream.remove(offsets));
    }

    /** Takes a committed record out of the stream and the log at once, and has each replica delete its bytes. */
    CompletableFuture<Long> erase(long offset) {
        return Retry.every(PAUSE, Timer.of(node.timer(), node.executor()))
                .within(HOLDER_PATIENCE)
                .run(
                        () -> resources.metadata.refreshed().thenRunAsync(() -> checkNotHeld(offset), node.executor()),
                        failure -> ERASE_RULE.equals(
                                Errors.refusal(failure).facts().get(Refusal.STREAM_RULE)))
                .thenCompose(ok -> stream.propose(StreamCommand.newBuilder().setErased(offset)));
    }

    private void checkNotHeld(long offset) {
        resources.holders.obstacle(replica, Cause.STREAM, offset + 1).ifPresent(hold -> {
            throw cannotErase(
                    "the record must stay on the disks for " + hold.holder().text());
        });
    }

    static Refusal cannotErase(String why) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                "erase the record later, or delete it without erasing: " + why,
                Map.of(Refusal.STREAM_RULE, ERASE_RULE));
    }

    /** Many removals must wait for checkpoints. */
    private CompletableFuture<Long> paced(Supplier<CompletableFuture<Long>> removal) {
        return Retry.every(PAUSE, Timer.of(node.timer(), node.executor()))
                .within(RequestContext.DEADLINE_DEFAULT)
                .run(
                        () -> FutureFailures.caught(removal),
                        failure -> Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_OVERLOADED);
    }

    /** Removes the records that match in ascending ranges. Completes with their number. */
    CompletableFuture<Long> purge(StreamFilter filter, List<OffsetRange> ranges) {
        return purge(filter, new ArrayDeque<>(ranges), 0);
    }

    private CompletableFuture<Long> purge(StreamFilter filter, Deque<OffsetRange> left, long removed) {
        if (left.isEmpty()) {
            return CompletableFuture.completedFuture(removed);
        }
        LongStream.Builder offsets = LongStream.builder();
        for (int room = StreamSearch.STEP_RECORDS; room > 0 && !left.isEmpty(); ) {
            OffsetRange range = left.remove();
            StreamSearch.Step step = stream.find(filter, range.from(), range.until(), room);
            Arrays.stream(step.offsets()).forEach(offsets);
            room -= step.offsets().length;
            if (step.next() < range.until()) {
                left.addFirst(new OffsetRange(step.next(), range.until()));
            }
        }
        return remove(offsets.build().toArray())
                .thenComposeAsync(
                        more -> more == 0 || removed > 0
                                ? purge(filter, left, removed + more)
                                : FutureFailures.caught(() -> purge(filter, left, more))
                                        .exceptionally(Errors::afterChange),
                        node.executor());
    }

    /** Takes the removed records out of the log, except those that a holder still needs. */
    CompletableFuture<Void> release() {
        return releases.ask();
    }

    /** The plan precedes the look at the metadata. If they have no hold then, each of its removals precedes the cut of any backup. */
    private CompletableFuture<Void> releaseAll() {
        long until = releasableUntil();
        StreamCommand.Builder plan = stream.planRelease(until);
        if (plan == null) {
            return DONE;
        }
        return resources
                .metadata
                .refreshed()
                .thenComposeAsync(
                        ok -> releasableUntil() < until
                                ? DONE
                                : stream.propose(plan)
                                        .thenComposeAsync(
                                                released -> stream.hasManyUnreleased() ? releaseAll() : DONE,
                                                node.executor()),
                        node.executor());
    }

    private long releasableUntil() {
        return resources.holders.deletableUntil(replica, Cause.STREAM, replica.highWatermark());
    }
}
