package io.holdfast.node.queue.feed;

import com.google.common.math.LongMath;
import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.consensus.queue.LeasedRecord;
import io.holdfast.consensus.queue.MemberCredit;
import io.holdfast.consensus.queue.NonExpiringLeases;
import io.holdfast.internal.v1.TakeMode;
import io.holdfast.internal.v1.TakeRequest;
import java.math.RoundingMode;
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
 * waited longest. Only that feed waits at the queue coordinator, so the entry that appends records can also lease them. Only the tasks of its
 * {@link FeedCoordinator} use it.
 */
final class FeedScheduler {
    /** A feed with credit left is expected to ask again within this time. Lower priorities wait for it. */
    private static final long RETURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Pause after several attempts in a row that found no records although some were ready. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int IN_VAIN_MAX = 3;

    private static final Comparator<PendingTake> ORDER = Comparator.<PendingTake>comparingInt(
                    pending -> pending.request.getPriority())
            .reversed()
            .thenComparingLong(pending -> pending.feedState.servedTurn);

    /** The leader's side of the group in the partition. Its methods do not throw. */
    interface Source {
        CompletableFuture<List<LeasedRecord>> acquire(String member, AcquireTerms terms, boolean early);

        CompletableFuture<List<LeasedRecord>> whenReady(String member, AcquireTerms terms);

        void endWait(CompletableFuture<List<LeasedRecord>> wait);

        /** About how many records wait for a member. */
        long ready();

        /** Whether the feed may get records for its consumers. */
        boolean mayTake(FeedState feedState);

        /** Whether records are leased to the feed already. It gets them even if another feed has the turn. */
        boolean isLeasingTo(FeedState feedState);

        /** Whether a feed can be at a limit of its own. It must then not keep the others waiting. */
        boolean limitsMembers();
    }

    private final Source source;
    private final FeedExecutor serial;
    private final List<PendingTake> pendingTakes = new ArrayList<>();

    private long turn;

    /** The call that has left its feed with credit, until the feed asks again. */
    private @Nullable PendingTake returning;

    /** One call of a feed. */
    private static final class PendingTake {
        final FeedState feedState;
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

        PendingTake(FeedState feedState, TakeRequest request, long sinceNanos) {
            this.feedState = feedState;
            this.request = request;
            this.sinceNanos = sinceNanos;
        }

        int consumers() {
            return Math.max(1, feedState.attendance.getConsumers());
        }

        AcquireTerms terms() {
            return new AcquireTerms(
                            request.getRecordsMax(),
                            request.getBytesMax(),
                            NonExpiringLeases.LEASE_MS,
                            request.getRecordBytesMax())
                    .withSelection(FeedSchedulers.selection(request.getTerms()))
                    .withCredit(
                            request.getMode() == TakeMode.TAKE_MODE_GET
                                    ? null
                                    : MemberCredit.reconciled(request.getRecordsMax()));
        }
    }

    FeedScheduler(Source source, FeedExecutor serial) {
        this.source = source;
        this.serial = serial;
    }

    CompletableFuture<List<LeasedRecord>> take(FeedState feedState, TakeRequest request) {
        PendingTake pending = new PendingTake(feedState, request, serial.nanoTime());
        if (returning != null && returning.feedState == feedState) {
            returning = null;
        }
        pendingTakes.add(pending);
        if (request.getMode() != TakeMode.TAKE_MODE_WAIT) {
            pending.isEnding = true;
            if (request.getMode() == TakeMode.TAKE_MODE_GET
                    || isAllowed(pending, topPriority())
                    || source.isLeasingTo(feedState)) {
                acquire(pending);
            } else {
                answer(pending, List.of());
            }
        }
        serve();
        return pending.result;
    }

    /** Answers calls as soon as possible, with or without records. */
    void end(BiPredicate<FeedState, TakeRequest> which) {
        endIf(pending -> which.test(pending.feedState, pending.request));
    }

    boolean isIdle() {
        return pendingTakes.isEmpty() && returning == null;
    }

    void endOlderThan(Duration wait) {
        long now = serial.nanoTime();
        endIf(pending -> now - pending.sinceNanos >= wait.toNanos());
    }

    private void endIf(Predicate<PendingTake> which) {
        for (PendingTake pending : pendingTakes.stream().filter(which).toList()) {
            pending.isEnding = true;
            if (pending.isBusy) {
                interrupt(pending);
            } else {
                answer(pending, List.of());
            }
        }
        serve();
    }

    private void serve() {
        pendingTakes.sort(ORDER);
        int priority = topPriority();
        boolean isFirst = returning == null || !returning.isReserving;
        for (PendingTake pending : pendingTakes) {
            if (pending.isEnding) {
                continue;
            }
            if (source.limitsMembers() ? source.mayTake(pending.feedState) : isFirst && isAllowed(pending, priority)) {
                isFirst = false;
                if (!pending.isBusy) {
                    await(pending);
                }
            } else if (!pending.isBusy && source.isLeasingTo(pending.feedState)) {
                acquire(pending);
            } else {
                interrupt(pending);
            }
        }
    }

    private boolean isAllowed(PendingTake pending, int topPriority) {
        return source.mayTake(pending.feedState) && pending.request.getPriority() >= topPriority;
    }

    private int topPriority() {
        int top = returning != null && source.mayTake(returning.feedState)
                ? returning.request.getPriority()
                : Integer.MIN_VALUE;
        for (PendingTake pending : pendingTakes) {
            if (!pending.isEnding && source.mayTake(pending.feedState)) {
                top = Math.max(top, pending.request.getPriority());
            }
        }
        return top;
    }

    private void interrupt(PendingTake pending) {
        CompletableFuture<List<LeasedRecord>> wait = pending.wait;
        pending.wait = null;
        if (wait != null) {
            source.endWait(wait);
        }
    }

    private void await(PendingTake pending) {
        CompletableFuture<List<LeasedRecord>> wait = source.whenReady(pending.feedState.member, pending.terms());
        pending.isBusy = true;
        pending.wait = wait;
        after(wait, (records, failure) -> {
            boolean wasInterrupted = pending.wait == null;
            pending.wait = null;
            if (records.isEmpty() && wasInterrupted) {
                rest(pending);
            } else if (records.isEmpty() && failure == null) {
                deal(pending);
            } else {
                finish(pending, records, failure);
            }
        });
    }

    /** Divides the ready records among the feeds that wait, by their numbers of consumers. The one that has the turn comes first. */
    private void deal(PendingTake first) {
        int priority = topPriority();
        List<PendingTake> sharing = new ArrayList<>(List.of(first));
        pendingTakes.stream()
                .filter(other -> !other.isBusy && !other.isEnding && isAllowed(other, priority))
                .forEach(sharing::add);
        long left = sharing.size() == 1 ? Integer.MAX_VALUE : Math.max(1, source.ready());
        long consumers = sharing.stream().mapToLong(PendingTake::consumers).sum();
        for (int i = 0; i < sharing.size() && left > 0; i++) {
            PendingTake next = sharing.get(i);
            int share = (int) Math.min(
                    next.request.getRecordsMax(),
                    LongMath.divide(left * next.consumers(), consumers, RoundingMode.CEILING));
            left -= share;
            consumers -= next.consumers();
            acquire(next, share);
        }
    }

    private void acquire(PendingTake pending) {
        acquire(pending, pending.request.getRecordsMax());
    }

    private void acquire(PendingTake pending, int recordsMax) {
        pending.isBusy = true;
        boolean early = pending.request.getMode() != TakeMode.TAKE_MODE_GET;
        after(
                source.acquire(pending.feedState.member, pending.terms().withRecordsMax(recordsMax), early),
                (records, failure) -> {
                    if (!records.isEmpty() || failure != null) {
                        finish(pending, records, failure);
                    } else if (++pending.inVain > IN_VAIN_MAX) {
                        serial.schedule(() -> rest(pending), PAUSE_NANOS);
                    } else {
                        rest(pending);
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

    private void rest(PendingTake pending) {
        pending.isBusy = false;
        if (pending.isEnding) {
            answer(pending, List.of());
        }
        serve();
    }

    private void finish(PendingTake pending, List<LeasedRecord> records, @Nullable Throwable failure) {
        if (failure != null) {
            pendingTakes.remove(pending);
            if (AcquireTerms.neededBytes(failure) > 0
                    && pending.request.getMode() != TakeMode.TAKE_MODE_GET
                    && !pendingTakes.isEmpty()) {
                pending.isReserving = true;
                expect(pending);
            }
            pending.result.completeExceptionally(failure);
        } else {
            pending.feedState.servedTurn = ++turn;
            awaitReturn(pending, records.size());
            answer(pending, records);
        }
        serve();
    }

    private void awaitReturn(PendingTake served, int records) {
        TakeRequest request = served.request;
        if ((records < request.getRecordsMax() || request.getWantsMore())
                && pendingTakes.stream().anyMatch(other -> other.request.getPriority() < request.getPriority())) {
            expect(served);
        }
    }

    private void expect(PendingTake served) {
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

    private void answer(PendingTake pending, List<LeasedRecord> records) {
        pendingTakes.remove(pending);
        pending.result.complete(records);
    }
}
