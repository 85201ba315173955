package io.holdfast.consensus.component;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.WakeUps;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A component's requests that wait to become a command. Only one command is in flight at a time, so each decision knows the result of the
 * previous one. Requests that arrive meanwhile share the next command. While small appends are frequent, patient requests wait briefly to
 * share an entry with them. Any thread may call; the executor makes decisions that may block.
 *
 * @param <R> the component's requests
 * @param <A> the reply of its table
 */
public final class CommandQueue<R extends CommandQueue.Request, A extends MessageLite> implements CommandSource {
    /**
     * A decider adds no more requests to a command of this size. An entry has room for 64 KiB in addition to its batches, and requests
     * differ much in size.
     */
    public static final int COMMAND_BYTES_FULL = 32 << 10;
    /** See {@link #defer}. */
    public static final Duration DEFERRAL_MAX = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(CommandQueue.class);
    private static final int REQUESTS_PER_COMMAND_MAX = 1000;
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final Limit limit;
    private final TableType<?> table;
    private final Parser<A> replies;
    private final EntryProposer entries;
    private final Executor executor;
    private final Timer timer;
    private final Decider<R, A> decider;
    private final Runnable requestEntry = this::requestEntry;
    private final Deque<R> waiting = new ArrayDeque<>();
    private Phase phase = Phase.IDLE;
    /** Time since which the waiting requests have been delayed. Valid in the phase {@code IDLE}. */
    private long heldSinceNanos;

    private boolean timerSet;
    /** How many of the waiting requests need no entry of their own yet. */
    private int deferred;

    private volatile boolean isInFlight;

    private enum Phase {
        /** No request waits, or only patient and deferred ones do. */
        IDLE,
        /** An entry was requested. */
        REQUESTED,
        UNDER_WAY
    }

    /** A request whose caller waits for the result. */
    public interface Request {
        CompletableFuture<?> result();

        /** Whether the request may wait for an append to share its entry. */
        default boolean isPatient() {
            return false;
        }
    }

    /**
     * Limits the number of waiting requests.
     *
     * @param refusal message for requests above the limit
     */
    public record Limit(int requestsMax, String refusal) {}

    /** Converts requests to commands. */
    public interface Decider<R, A> {
        /**
         * Decides the requests, and answers those that need no command. If this method throws, all requests fail with that exception.
         *
         * @return null if there is nothing to write
         */
        @Nullable
        Decision<R, A> decide(List<R> requests);

        /** Whether a caller waits for appended records. If so, an entry with appends also needs a command when there are no requests. */
        default boolean awaitsAppends() {
            return false;
        }
    }

    /** A command, and the handler for its result. */
    public record Decision<R, A>(MessageLite command, Outcome<R, A> outcome) {}

    /** Answers the requests of a command. */
    public interface Outcome<R, A> {
        /**
         * Handles the reply. If the command failed, the reply is null and the failure is set.
         *
         * @return requests that must be decided again, in this order and before those that wait
         */
        List<R> applied(@Nullable A reply, @Nullable Throwable failure);
    }

    /**
     * Registers the queue with the partition's entries.
     *
     * @param table applies the commands
     * @param timer ends the wait of patient requests
     */
    public CommandQueue(
            Limit limit,
            TableType<?> table,
            Parser<A> replies,
            EntryProposer entries,
            Executor executor,
            Timer timer,
            Decider<R, A> decider) {
        this.limit = limit;
        this.table = table;
        this.replies = replies;
        this.entries = entries;
        this.executor = executor;
        this.timer = timer;
        this.decider = decider;
        entries.register(this); // last, because the entries may call at once
    }

    public void offer(R request) {
        synchronized (this) {
            if (waiting.size() >= limit.requestsMax) {
                request.result()
                        .completeExceptionally(
                                Refusal.later(ErrorReason.ERROR_REASON_OVERLOADED, limit.refusal, RETRY_AFTER));
                return;
            }
            waiting.add(request);
            if (phase != Phase.IDLE || (request.isPatient() && holdsBack(waiting.size() == deferred + 1))) {
                return;
            }
            phase = Phase.REQUESTED;
        }
        WakeUps.wake(requestEntry); // requests that arrive together share the command
    }

    /** Lets a request wait for an entry that is written anyway, for at most {@link #DEFERRAL_MAX}. */
    public void defer(R request) {
        synchronized (this) {
            if (waiting.size() < REQUESTS_PER_COMMAND_MAX) {
                if (deferred == 0) {
                    timer.schedule(() -> endDeferral(request), DEFERRAL_MAX.toNanos());
                }
                deferred++;
                waiting.add(request);
                return;
            }
        }
        offer(request);
    }

    private void endDeferral(R first) {
        synchronized (this) {
            if (deferred == 0 || !waiting.contains(first)) {
                return;
            }
            deferred = 0;
            if (phase != Phase.IDLE) {
                return;
            }
            phase = Phase.REQUESTED;
        }
        requestEntry();
    }

    private void requestEntry() {
        try {
            executor.execute(entries::proposeCommands);
        } catch (RejectedExecutionException stopping) {
            refuseWaiting(Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try another node: this one stops"));
        }
    }

    /** Refuses the waiting requests. None of them was proposed. */
    public void refuseWaiting(Refusal refusal) {
        List<R> refused;
        synchronized (this) {
            refused = new ArrayList<>(waiting);
            waiting.clear();
            deferred = 0;
        }
        refused.forEach(request -> request.result().completeExceptionally(refusal));
    }

    public synchronized boolean isIdle() {
        return waiting.isEmpty() && phase == Phase.IDLE;
    }

    // ---- patience

    /**
     * Delays the waiting requests, which are all patient, if an append is likely soon.
     *
     * @param isFirst whether no request was delayed before
     */
    private boolean holdsBack(boolean isFirst) {
        if (!entries.isAppendingOften()) {
            return false;
        }
        if (isFirst) {
            heldSinceNanos = timer.nanoTime();
        }
        lookIn(PATIENCE_NANOS);
        return true;
    }

    private void lookIn(long nanos) {
        if (!timerSet) {
            timerSet = true;
            timer.schedule(this::look, nanos);
        }
    }

    private void look() {
        synchronized (this) {
            timerSet = false;
            if (phase != Phase.IDLE || waiting.size() == deferred) {
                return;
            }
            long left = heldSinceNanos + PATIENCE_NANOS - timer.nanoTime();
            if (left > 0 && entries.isAppendingOften()) {
                lookIn(left);
                return;
            }
            phase = Phase.REQUESTED;
        }
        executor.execute(entries::proposeCommands);
    }

    // ---- for the entries

    @Override
    public synchronized boolean hasRequests() {
        return !waiting.isEmpty();
    }

    @Override
    public boolean delaysAppends() {
        return isInFlight && decider.awaitsAppends();
    }

    @Override
    public boolean awaitsAppends() {
        return decider.awaitsAppends();
    }

    @Override
    public @Nullable Proposal next(boolean mayBlock) {
        boolean joinsAppends = !mayBlock && decider.awaitsAppends();
        List<R> requests;
        synchronized (this) {
            if (phase == Phase.UNDER_WAY || (phase == Phase.REQUESTED && !mayBlock)) {
                return null;
            }
            if (phase == Phase.IDLE && waiting.isEmpty() && !joinsAppends) {
                return null;
            }
            phase = Phase.UNDER_WAY;
            requests = takeWaiting();
            deferred = 0;
        }
        Decision<R, A> decision = null;
        if (!requests.isEmpty() || joinsAppends) { // otherwise the requests were refused meanwhile
            try {
                decision = decider.decide(requests);
            } catch (RuntimeException e) {
                LOG.debug("refusing {} requests", requests.size(), e);
                requests.forEach(request -> request.result().completeExceptionally(e));
            }
        }
        if (decision == null) {
            done(List.of());
            return null;
        }
        isInFlight = true;
        Outcome<R, A> outcome = decision.outcome;
        // The apply thread may complete an entry, so the executor answers the callers.
        return Proposal.of(
                table,
                decision.command,
                replies,
                (reply, failure) -> executor.execute(() -> applied(outcome, reply, failure)));
    }

    private List<R> takeWaiting() {
        List<R> requests = new ArrayList<>();
        while (!waiting.isEmpty() && requests.size() < REQUESTS_PER_COMMAND_MAX) {
            requests.add(waiting.remove());
        }
        return requests;
    }

    private void applied(Outcome<R, A> outcome, @Nullable A reply, @Nullable Throwable failure) {
        List<R> again = List.of();
        try {
            again = outcome.applied(reply, failure);
        } finally {
            done(again);
        }
    }

    private void done(List<R> again) {
        boolean hasMore;
        synchronized (this) {
            for (int i = again.size() - 1; i >= 0; i--) {
                waiting.addFirst(again.get(i));
            }
            isInFlight = false;
            hasMore = waiting.size() > deferred && !(waiting.stream().allMatch(Request::isPatient) && holdsBack(true));
            phase = hasMore ? Phase.REQUESTED : Phase.IDLE;
        }
        if (hasMore) {
            executor.execute(entries::proposeCommands);
        } else {
            entries.proposeAppends();
        }
    }
}
