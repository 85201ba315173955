package io.holdfast.node.queue.feed;

import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.consensus.queue.LeasedRecord;
import io.holdfast.consensus.queue.NonExpiringLeases;
import io.holdfast.internal.v1.TakeMode;
import io.holdfast.internal.v1.TakeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which feed gets the next records of a group in one partition: that with the highest priority, and among equals the one that has
 * waited longest. Only that feed waits at the coordinator, so the entry that appends records can also lease them. Only the tasks of its
 * {@link FeedCoordinator} use it.
 */
final class FeedScheduler {
    /** A feed with credit left is expected to ask again within this time. Lower priorities wait for it. */
    private static final long RETURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Pause after several attempts in a row that found no records although some were ready. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int IN_VAIN_MAX = 3;

    private static final Comparator<Taker> ORDER = Comparator.<Taker>comparingInt(taker -> taker.request.getPriority())
            .reversed()
            .thenComparingLong(taker -> taker.seat.servedTurn);

    /** The leader's side of the group in the partition. Its methods do not throw. */
    interface Source {
        CompletableFuture<List<LeasedRecord>> acquire(String member, AcquireTerms terms, boolean early);

        CompletableFuture<List<LeasedRecord>> whenReady(String member, AcquireTerms terms);

        void endWait(CompletableFuture<List<LeasedRecord>> wait);

        /** Whether the feed may get records for its consumers. */
        boolean mayTake(FeedState seat);

        /** Whether a feed can be at a limit of its own. It must then not keep the others waiting. */
        boolean limitsMembers();
    }

    private final Source source;
    private final FeedExecutor serial;
    private final List<Taker> takers = new ArrayList<>();

    private long turn;

    /** The call that has left its feed with credit, until the feed asks again. */
    private @Nullable Taker returning;

    /** One call of a feed. */
    private static final class Taker {
        final FeedState seat;
        final TakeRequest request;
        final long sinceNanos;
        final CompletableFuture<List<LeasedRecord>> result = new CompletableFuture<>();

        /** Whether a wait, an acquire or a pause is in progress. */
        boolean isBusy;

        /** The wait in progress, unless it was asked to end. */
        @Nullable
        CompletableFuture<List<LeasedRecord>> wait;

        boolean isEnding;
        int inVain;

        /** Its feed reserves memory for the next record, and keeps its turn meanwhile. */
        boolean isReserving;

        Taker(FeedState seat, TakeRequest request, long sinceNanos) {
            this.seat = seat;
            this.request = request;
            this.sinceNanos = sinceNanos;
        }

        AcquireTerms terms() {
            return new AcquireTerms(
                    request.getRecordsMax(),
                    request.getBytesMax(),
                    NonExpiringLeases.LEASE_MS,
                    request.getRecordBytesMax());
        }
    }

    FeedScheduler(Source source, FeedExecutor serial) {
        this.source = source;
        this.serial = serial;
    }

    CompletableFuture<List<LeasedRecord>> take(FeedState seat, TakeRequest request) {
        Taker taker = new Taker(seat, request, serial.nanoTime());
        if (returning != null && returning.seat == seat) {
            returning = null;
        }
        takers.add(taker);
        if (request.getMode() != TakeMode.TAKE_MODE_WAIT) {
            taker.isEnding = true;
            if (request.getMode() == TakeMode.TAKE_MODE_GET || isAllowed(taker, topPriority())) {
                acquire(taker);
            } else {
                answer(taker, List.of());
            }
        }
        serve();
        return taker.result;
    }

    /** Answers calls as soon as possible, with or without records. */
    void end(BiPredicate<FeedState, TakeRequest> which) {
        endIf(taker -> which.test(taker.seat, taker.request));
    }

    void endOlderThan(Duration wait) {
        long now = serial.nanoTime();
        endIf(taker -> now - taker.sinceNanos >= wait.toNanos());
    }

    private void endIf(Predicate<Taker> which) {
        for (Taker taker : takers.stream().filter(which).toList()) {
            taker.isEnding = true;
            if (taker.isBusy) {
                interrupt(taker);
            } else {
                answer(taker, List.of());
            }
        }
        serve();
    }

    private void serve() {
        takers.sort(ORDER);
        int priority = topPriority();
        boolean isFirst = returning == null || !returning.isReserving;
        for (Taker taker : takers) {
            if (taker.isEnding) {
                continue;
            }
            if (source.limitsMembers() ? source.mayTake(taker.seat) : isFirst && isAllowed(taker, priority)) {
                isFirst = false;
                if (!taker.isBusy) {
                    await(taker);
                }
            } else {
                interrupt(taker);
            }
        }
    }

    private boolean isAllowed(Taker taker, int topPriority) {
        return source.mayTake(taker.seat) && taker.request.getPriority() >= topPriority;
    }

    private int topPriority() {
        int top = returning != null && source.mayTake(returning.seat)
                ? returning.request.getPriority()
                : Integer.MIN_VALUE;
        for (Taker taker : takers) {
            if (!taker.isEnding && source.mayTake(taker.seat)) {
                top = Math.max(top, taker.request.getPriority());
            }
        }
        return top;
    }

    private void interrupt(Taker taker) {
        CompletableFuture<List<LeasedRecord>> wait = taker.wait;
        taker.wait = null;
        if (wait != null) {
            source.endWait(wait);
        }
    }

    private void await(Taker taker) {
        CompletableFuture<List<LeasedRecord>> wait = source.whenReady(taker.seat.member, taker.terms());
        taker.isBusy = true;
        taker.wait = wait;
        after(wait, (records, failure) -> {
            boolean wasInterrupted = taker.wait == null;
            taker.wait = null;
            if (records.isEmpty() && wasInterrupted) {
                rest(taker);
            } else if (records.isEmpty() && failure == null) {
                acquire(taker);
            } else {
                finish(taker, records, failure);
            }
        });
    }

    private void acquire(Taker taker) {
        taker.isBusy = true;
        boolean early = taker.request.getMode() != TakeMode.TAKE_MODE_GET;
        after(source.acquire(taker.seat.member, taker.terms(), early), (records, failure) -> {
            if (!records.isEmpty() || failure != null) {
                finish(taker, records, failure);
            } else if (++taker.inVain > IN_VAIN_MAX) {
                serial.schedule(() -> rest(taker), PAUSE_NANOS);
            } else {
                rest(taker);
            }
        });
    }

    /** What follows a call of the source. The records are empty after a failure. */
    private interface Step {
        void run(List<LeasedRecord> records, @Nullable Throwable failure);
    }

    /**
     * Records are handled on the coordinator's thread, so that the feed's next request is in time for the next entry. Other results can
     * arrive on threads that hold locks of the partition.
     */
    private void after(CompletableFuture<List<LeasedRecord>> call, Step step) {
        call.whenComplete((records, failure) -> {
            if (failure == null && !records.isEmpty()) {
                serial.run(() -> step.run(records, null));
            } else {
                serial.execute(() -> step.run(List.of(), failure));
            }
        });
    }

    private void rest(Taker taker) {
        taker.isBusy = false;
        if (taker.isEnding) {
            answer(taker, List.of());
        }
        serve();
    }

    private void finish(Taker taker, List<LeasedRecord> records, @Nullable Throwable failure) {
        if (failure != null) {
            takers.remove(taker);
            if (AcquireTerms.neededBytes(failure) > 0
                    && taker.request.getMode() != TakeMode.TAKE_MODE_GET
                    && !takers.isEmpty()) {
                taker.isReserving = true;
                expect(taker);
            }
            taker.result.completeExceptionally(failure);
        } else {
            taker.seat.servedTurn = ++turn;
            awaitReturn(taker, records.size());
            answer(taker, records);
        }
        serve();
    }

    private void awaitReturn(Taker served, int records) {
        TakeRequest request = served.request;
        if ((records < request.getRecordsMax() || request.getWantsMore())
                && takers.stream().anyMatch(other -> other.request.getPriority() < request.getPriority())) {
            expect(served);
        }
    }

    private void expect(Taker served) {
        returning = served;
        serial.schedule(
                () -> {
                    if (returning == served) {
                        returning = null;
                        serve();
                    }
                },
                RETURN_NANOS);
    }

    private void answer(Taker taker, List<LeasedRecord> records) {
        takers.remove(taker);
        taker.result.complete(records);
    }
}
