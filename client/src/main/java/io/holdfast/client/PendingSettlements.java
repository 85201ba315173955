package io.holdfast.client;

import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.Settlement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The settlements of a stream that have no final result. Those that arrive while requests are in flight share the next request. The partition
 * recognizes a settlement that it has already accepted, so it is safe to send one again. If the partition refuses a repeated settlement for
 * another reason than its lease, the first attempt may have been accepted, so the outcome is unknown.
 *
 * <p>Not thread-safe. Methods return the completions of futures, which are users' code: run them without a lock.
 */
final class PendingSettlements {
    private static final int SETTLEMENTS_PER_REQUEST = 1000;
    private static final int REQUESTS_IN_FLIGHT_MAX = 4;

    private final Deque<Pending> waiting = new ArrayDeque<>();
    private final Deque<List<Pending>> inFlight = new ArrayDeque<>();
    private int inFlightMax = REQUESTS_IN_FLIGHT_MAX;

    private static final class Pending {
        final Settlement settlement;
        final CompletableFuture<Void> result = new CompletableFuture<>();
        /** Whether an attempt ended without an answer, or with an answer that leaves its outcome open. */
        boolean maybeApplied;

        Pending(Settlement settlement) {
            this.settlement = settlement;
        }

        Runnable refused(HoldfastException refusal) {
            boolean isUnknown = maybeApplied && refusal.reason() != ErrorReason.LEASE_LOST;
            return () -> result.completeExceptionally(isUnknown ? refusal.afterUnknown() : refusal);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty() && inFlight.isEmpty();
    }

    /** From now on one request is in flight. Several can overtake each other, and the leader refuses an early accept in a run. */
    void keepOrder() {
        inFlightMax = 1;
    }

    /** Adds a settlement, which {@link #nextRequest} sends. */
    CompletableFuture<Void> add(Settlement settlement) {
        Pending one = new Pending(settlement);
        waiting.add(one);
        return one.result;
    }

    /** The next request to send; null if no settlement waits, or enough requests are in flight. */
    @Nullable
    SettleRequest nextRequest() {
        if (waiting.isEmpty() || inFlight.size() >= inFlightMax) {
            return null;
        }
        SettleRequest.Builder request = SettleRequest.newBuilder();
        List<Pending> part = new ArrayList<>();
        while (!waiting.isEmpty() && part.size() < SETTLEMENTS_PER_REQUEST) {
            Pending one = waiting.remove();
            part.add(one);
            request.addSettlements(one.settlement);
        }
        inFlight.add(part);
        return request.build();
    }

    /**
     * What an answer means.
     *
     * @param hasRetries whether some settlements wait again, because their partition has no leader now or is overloaded
     */
    record Answer(List<Runnable> completions, boolean hasRetries) {}

    /** Takes the answer to the oldest request in flight. */
    Answer answered(SettleResponse response) {
        List<Pending> part = inFlight.poll();
        if (part == null || part.size() != response.getResultsCount()) {
            throw new IllegalStateException("the answer fits no request");
        }
        List<Runnable> completions = new ArrayList<>();
        boolean hasRetries = false;
        for (int i = 0; i < part.size(); i++) {
            Pending one = part.get(i);
            SettleResult result = response.getResults(i);
            if (!result.hasError()) {
                completions.add(() -> one.result.complete(null));
                continue;
            }
            HoldfastException refusal = GrpcErrors.of(result.getError());
            one.maybeApplied |= refusal.outcome() != WriteOutcome.NOT_APPLIED;
            if (refusal.isRetryable()) {
                waiting.add(one);
                hasRetries = true;
            } else {
                completions.add(one.refused(refusal));
            }
        }
        return new Answer(completions, hasRetries);
    }

    /** The stream has ended: requests without an answer are sent again, before the others. */
    void retryUnanswered() {
        while (!inFlight.isEmpty()) {
            List<Pending> part = inFlight.removeLast();
            for (int i = part.size() - 1; i >= 0; i--) {
                part.get(i).maybeApplied = true;
                waiting.addFirst(part.get(i));
            }
        }
    }

    /** Ends all settlements with this failure. */
    List<Runnable> fail(HoldfastException failure) {
        retryUnanswered();
        List<Runnable> completions =
                waiting.stream().map(one -> one.refused(failure)).toList();
        waiting.clear();
        return completions;
    }
}
