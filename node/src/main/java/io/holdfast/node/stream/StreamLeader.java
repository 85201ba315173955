package io.holdfast.node.stream;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.SharedCall;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.metadata.StreamGroups;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.stream.ReplicaStream;
import io.holdfast.consensus.stream.StreamFilter;
import io.holdfast.consensus.stream.StreamSearch;
import io.holdfast.internal.v1.StreamCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.retention.AwaitedRecords;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SettledRetention;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Removes records from one stream that this node leads, and releases them from its log. Any thread. */
final class StreamLeader {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final NodeContext node;
    private final Resources resources;
    private final PartitionReplica replica;
    private final ReplicaStream stream;
    private final SharedCall<Void> catchUps = new SharedCall<>(this::sweepAndEnforce);
    private final SharedCall<Void> releases = new SharedCall<>(this::releaseAll);

    /** Null before the first sweep, and after a failure. Only the running catch-up uses it. */
    private @Nullable SettledSweep sweep;

    /** What the streams of a node share. */
    record Resources(
            NodeContext node, MetadataRefresh metadata, Supplier<AwaitedRecords> awaited, BooleanSupplier isDiskFull) {}

    StreamLeader(Resources resources, PartitionReplica replica) {
        this.resources = resources;
        this.replica = replica;
        node = resources.node;
        stream = replica.stream();
    }

    private TopicRow topic() {
        return Objects.requireNonNullElse(
                node.state().image().topic(replica.group().group().topicId()), TopicRow.getDefaultInstance());
    }

    private boolean deletesSettled() {
        SettledRetention settled = topic().getConfig().getStream().getSettled();
        return !Mirrors.isReadOnly(topic())
                && (settled == SettledRetention.SETTLED_RETENTION_INTEREST
                        || settled == SettledRetention.SETTLED_RETENTION_WORK_QUEUE);
    }

    /** Completes when all records are removed that the settings and the settlements so far do not keep. */
    CompletableFuture<Void> catchUp() {
        return catchUps.ask();
    }

    private CompletableFuture<Void> sweepAndEnforce() {
        long nowMs = replica.nowMs();
        long end = replica.highWatermark();
        // A group that this node does not know yet may want the records.
        CompletableFuture<Void> swept = deletesSettled()
                ? resources.metadata.refreshed().thenComposeAsync(ok -> sweep(end), node.executor())
                : DONE;
        return swept.thenCompose(ok -> enforce(nowMs));
    }

    private CompletableFuture<Void> sweep(long end) {
        SettledSweep current = sweep == null ? new SettledSweep(replica) : sweep;
        sweep = null;
        current.update(
                List.copyOf(node.state().image().groupsUsing(replica.group().group())), end);
        return removeSettled(current).thenRun(() -> sweep = current);
    }

    private CompletableFuture<Void> removeSettled(SettledSweep current) {
        return current.isDone() || !deletesSettled()
                ? DONE
                : remove(current.next(StreamGroups.isWorkQueue(topic())))
                        .thenComposeAsync(count -> removeSettled(current), node.executor());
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
                .thenComposeAsync(more -> purge(filter, left, removed + more), node.executor());
    }

    /** Takes the removed records out of the log, except those that a backup, a bound queue or a session still has to read. */
    CompletableFuture<Void> release() {
        return releases.ask();
    }

    /** The plan precedes the look at the metadata. If they have no hold then, each of its removals precedes the cut of any backup. */
    private CompletableFuture<Void> releaseAll() {
        StreamCommand.Builder plan = isHeld() ? null : stream.planRelease(releasableUntil());
        if (plan == null) {
            return DONE;
        }
        return resources
                .metadata
                .refreshed()
                .thenCompose(ok -> isHeld()
                        ? DONE
                        : stream.propose(plan)
                                .thenComposeAsync(
                                        released -> stream.hasManyUnreleased() ? releaseAll() : DONE, node.executor()));
    }

    /** A session counts like a group, and tells only where it is. */
    private long releasableUntil() {
        long until = Math.min(replica.highWatermark(), replica.relay().needed());
        return deletesSettled() && node.state().image().topic(SystemTopics.SESSIONS) != null
                ? resources
                        .awaited
                        .get()
                        .deletableUntil(
                                topic(),
                                replica,
                                Math.min(until, stream.describe().getFirstOffset()),
                                0,
                                0)
                : until;
    }

    private boolean isHeld() {
        return node.state().image().holds().keepRecords() && !resources.isDiskFull.getAsBoolean();
    }
}
