package io.holdfast.protocols.queues.relay;

import com.google.common.util.concurrent.MoreExecutors;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.relay.RelayRange;
import io.holdfast.consensus.relay.ReplicaRelay;
import io.holdfast.internal.v1.RelayProgress;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.request.Errors;
import io.holdfast.protocols.queues.channel.BrokerContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Relays the records of one partition to the bound AMQP queues, during one term as its leader. One cursor serves all queues. A queue that is
 * full or does not answer gets a cursor of its own until it has caught up, so that the others go on. The partition stores the cursors, and the
 * next leader continues there. Any thread; the work runs on the executor, one task at a time.
 */
final class PartitionRelay {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionRelay.class);

    private static final int RECORDS_MAX = 4096;
    private static final int RANGES_MAX = 256;

    /** So many cursors of lagging queues fit into a command. */
    private static final int STORED_LAGGING_MAX = 2_000;

    /** Without bindings, a new leader would repeat nothing, so the offset is stored less often. */
    private static final int TICKS_PER_IDLE_SAVE = 5;

    private final BrokerContext parts;
    private final RelayRoutes routes;
    private final DeadLetterRoute.Direct letters;
    private final PartitionReplica replica;
    private final long term;
    private final long generation;
    private final Executor thread;
    private final Runnable stepSoon;

    private final Cursor main = new Cursor();

    /** By {@link RelayPass#queueOf}. */
    private final Map<Long, Cursor> lagging = new HashMap<>();

    private final List<Wait> waits = new ArrayList<>();

    private final AtomicBoolean awaitsCommit = new AtomicBoolean();
    private int ticks;
    private boolean isResumed;

    /** Completes when the records before its offset are relayed. */
    private record Wait(long offset, CompletableFuture<Void> result) {}

    private static final class Cursor {
        /** The records before it are finished. */
        long offset;

        int recordsMax = RECORDS_MAX;
        boolean isBusy;
        boolean awaitsTick;
        boolean isFull;
        boolean hasWarned;

        /** Goes on with a single record, because those after a refused one can be stored, and would be repeated. */
        void missed(RelayPass.Miss miss) {
            offset = miss.offset();
            recordsMax = 1;
            awaitsTick = true;
            isFull = miss.isFull();
        }
    }

    PartitionRelay(BrokerContext parts, RelayRoutes routes, DeadLetterRoute.Direct letters, PartitionReplica replica) {
        this.parts = parts;
        this.routes = routes;
        this.letters = letters;
        this.replica = replica;
        term = replica.group().term();
        generation = replica.relay().generation();
        thread = MoreExecutors.newSequentialExecutor(parts.node().executor());
        stepSoon = ThreadPools.coalescing(thread, () -> step(false));
    }

    /** A restore of ranges ends it too, so that a new one begins at their first record. */
    boolean hasEnded() {
        return !replica.isOpen()
                || !replica.group().isLeader()
                || replica.group().term() != term
                || !replica.relay().isCurrent(generation);
    }

    /** Call when the partition has new records, and when the term has ended. */
    void wake() {
        stepSoon.run();
    }

    /** Repeats what has failed, and stores the progress. */
    void tick() {
        thread.execute(() -> {
            cursors().forEach(cursor -> cursor.awaitsTick = false);
            step(routes.hasBindings() || ++ticks % TICKS_PER_IDLE_SAVE == 0);
        });
    }

    /** Completes when the records before an offset are in all queues that are not full. Fails if the term or the time ends. */
    CompletableFuture<Void> passed(long offset, Duration timeout) {
        Wait wait = new Wait(offset, new CompletableFuture<>());
        thread.execute(() -> {
            waits.add(wait);
            wake();
        });
        return wait.result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Stream<Cursor> cursors() {
        return Stream.concat(Stream.of(main), lagging.values().stream());
    }

    private void step(boolean saves) {
        try {
            if (hasEnded()) {
                throw replica.notLeader();
            }
            resume();
            lagging.values().removeIf(cursor -> !cursor.isBusy && !main.isBusy && cursor.offset == main.offset);
            replica.relay().setBlocked(!lagging.isEmpty());
            advance(main, queue -> !lagging.containsKey(queue));
            lagging.forEach((queue, cursor) -> advance(cursor, other -> other == queue));
            long passed = lowest(cursors().filter(cursor -> !cursor.isFull));
            waits.stream().filter(wait -> wait.offset <= passed).forEach(wait -> wait.result.complete(null));
            waits.removeIf(wait -> wait.result.isDone());
            if (saves) {
                save();
            }
        } catch (Refusal notLeading) {
            waits.forEach(wait -> wait.result.completeExceptionally(notLeading));
            waits.clear();
        }
    }

    /** Takes over the stored cursors, once. */
    private void resume() {
        if (!isResumed) {
            RelayProgress stored = replica.relay().progress();
            main.offset = stored.getPassedOffset();
            stored.getLaggingMap().forEach((queue, offset) -> {
                Cursor cursor = new Cursor();
                cursor.offset = offset;
                cursor.recordsMax = 1;
                lagging.put(queue, cursor);
            });
            isResumed = true;
        }
    }

    private void save() {
        ReplicaRelay stored = replica.relay();
        RelayProgress progress = progress();
        if (lowest(cursors()) > stored.needed() || (stored.isActive() && !progress.equals(stored.progress()))) {
            stored.finish(lowest(cursors()), progress, generation);
        }
    }

    private RelayProgress progress() {
        if (lagging.isEmpty()) {
            return RelayProgress.getDefaultInstance();
        }
        RelayProgress.Builder progress = RelayProgress.newBuilder().setPassedOffset(main.offset);
        lagging.forEach((queue, cursor) -> {
            if (progress.getLaggingCount() < STORED_LAGGING_MAX) {
                progress.putLagging(queue, cursor.offset);
            } else {
                progress.setPassedOffset(Math.min(progress.getPassedOffset(), cursor.offset));
            }
        });
        return progress.build();
    }

    private static long lowest(Stream<Cursor> cursors) {
        return cursors.mapToLong(cursor -> cursor.offset).min().orElseThrow();
    }

    private void advance(Cursor cursor, LongPredicate isWanted) {
        if (cursor.isBusy || cursor.awaitsTick) {
            return;
        }
        // Before the ranges, which then have all records below it. Before the proof, which then covers their bindings.
        long stable = replica.stableOffset();
        List<RelayRange> ranges = replica.relay().unfinished(cursor.offset, RANGES_MAX);
        if (ranges.isEmpty() || ranges.get(0).from() >= stable) {
            cursor.offset = Math.max(cursor.offset, stable);
            if (!ranges.isEmpty() && awaitsCommit.compareAndSet(false, true)) {
                replica.whenReadable(stable, () -> {
                    awaitsCommit.set(false);
                    wake();
                });
            }
            return;
        }
        cursor.isBusy = true;
        parts.router()
                .recentMetadata()
                .prove()
                .thenComposeAsync(
                        ok -> replica.relay().mayHaveQueues()
                                ? new RelayPass(parts, routes, letters, replica, isWanted, cursor.recordsMax)
                                        .run(ranges, stable)
                                : CompletableFuture.completedFuture(new RelayPass.Result(stable, Map.of())),
                        thread)
                .whenCompleteAsync(
                        (result, failure) -> {
                            cursor.isBusy = false;
                            if (failure == null) {
                                ended(cursor, result);
                            } else {
                                failed(cursor, Errors.refusal(failure));
                            }
                            step(false);
                        },
                        thread);
    }

    private void failed(Cursor cursor, Refusal why) {
        cursor.awaitsTick = true;
        boolean warns = !why.isTemporary() && !cursor.hasWarned;
        cursor.hasWarned |= warns;
        LOG.atLevel(warns ? Level.WARN : Level.DEBUG)
                .log(
                        "cannot relay the records of {} from offset {} yet: {}",
                        replica.group().group(),
                        cursor.offset,
                        why.message());
    }

    private void ended(Cursor cursor, RelayPass.Result result) {
        long from = cursor.offset;
        cursor.offset = result.nextOffset();
        cursor.recordsMax = Math.min(RECORDS_MAX, 2 * cursor.recordsMax);
        cursor.isFull = false;
        cursor.hasWarned = false;
        result.answers().forEach((queue, answer) -> {
            if (answer.isDone() && !answer.isCompletedExceptionally()) {
                answer.join().ifPresent(miss -> missed(queue, miss));
            } else {
                awaitAlone(queue, answer, from, result.nextOffset());
            }
        });
    }

    /** The queue's own cursor stays at the start of the pass until the answer, so no copy is sent twice. */
    private void awaitAlone(long queue, CompletableFuture<Optional<RelayPass.Miss>> answer, long from, long until) {
        Cursor own = lagging.computeIfAbsent(queue, absent -> new Cursor());
        own.offset = from;
        own.isBusy = true;
        answer.whenCompleteAsync(
                (miss, failure) -> {
                    own.isBusy = false;
                    if (failure == null) {
                        own.offset = until;
                        miss.ifPresent(own::missed);
                    } else {
                        failed(own, Errors.refusal(failure));
                    }
                    step(false);
                },
                thread);
    }

    private void missed(long queue, RelayPass.Miss miss) {
        if (!lagging.containsKey(queue)) {
            LOG.warn(
                    "records of {} from offset {} wait for the bound queue {}, which {}",
                    replica.group().group(),
                    miss.offset(),
                    miss.queue(),
                    miss.why());
        }
        lagging.computeIfAbsent(queue, absent -> new Cursor()).missed(miss);
    }
}
