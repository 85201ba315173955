package io.holdfast.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The unanswered sends of all producers and publishers of a client. Everything that acknowledges an input asks {@link #resultsOf} first.
 * Any send between the receipt of an input and its acknowledgement can be one of its results. Sends in a transaction do not count, because
 * its commit waits for them.
 *
 * <p>A counter orders sends, receipts and acknowledgements. No wait depends on the callbacks of users, so a callback can wait too.
 * Thread-safe. It takes no other lock while it holds its own.
 */
final class SendLedger {
    /** The answer of {@link #resultsOf} if no result is missing. */
    static final CompletableFuture<Optional<HoldfastException>> STORED =
            CompletableFuture.completedFuture(Optional.empty());

    private final UnseenFailures failures = new UnseenFailures();
    private final AtomicLong clock = new AtomicLong();
    private final AtomicLong lastSend = new AtomicLong();
    /** The numbers of the unanswered batches and messages, in rising order. */
    private final SequencedSet<Long> open = new LinkedHashSet<>();

    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private long lastNumber;
    private volatile boolean isAwaited;

    /** When, and on which thread, the program has received records or a request. */
    record Input(long time, Thread taker) {}

    private record Waiter(long lastNumber, CompletableFuture<Void> answered) {}

    UnseenFailures failures() {
        return failures;
    }

    /** Called before the program gets an input. */
    Input receive() {
        return new Input(clock.incrementAndGet(), Thread.currentThread());
    }

    /** Called for each send. Returns its time. */
    long sending() {
        long now = clock.get();
        if (lastSend.get() < now) {
            lastSend.accumulateAndGet(now, Math::max);
        }
        return now;
    }

    /** @param answered completes when the records of a batch or a message are stored, or their failures are noted */
    void add(CompletableFuture<Void> answered) {
        long number;
        synchronized (this) {
            number = ++lastNumber;
            open.add(number);
        }
        answered.thenRun(() -> remove(number));
    }

    private void remove(long number) {
        List<Waiter> ready = new ArrayList<>();
        synchronized (this) {
            open.remove(number);
            while (!waiters.isEmpty() && (open.isEmpty() || waiters.element().lastNumber < open.getFirst())) {
                ready.add(waiters.remove());
            }
            isAwaited = !waiters.isEmpty();
        }
        ready.forEach(waiter -> waiter.answered.complete(null));
    }

    /** Whether something waits for sends, so that no batch should linger. */
    boolean isAwaited() {
        return isAwaited;
    }

    /** Completes when all earlier sends are stored or have failed. Its dependents can run with the lock of a producer held. */
    synchronized CompletableFuture<Void> answered() {
        if (open.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        if (waiters.isEmpty() || waiters.getLast().lastNumber < lastNumber) {
            waiters.add(new Waiter(lastNumber, new CompletableFuture<>()));
            isAwaited = true;
        }
        return waiters.getLast().answered;
    }

    /** Completes when the input can be acknowledged, or with the reason why it must not be. See {@link #answered} for its dependents. */
    CompletableFuture<Optional<HoldfastException>> resultsOf(Input input) {
        if (lastSend.get() < input.time) {
            return STORED;
        }
        long now = clock.incrementAndGet();
        Thread acknowledger = Thread.currentThread();
        return answered().thenApply(none -> failures.among(input, now, acknowledger));
    }

    /**
     * Returns when the input can be acknowledged.
     *
     * @throws HoldfastException if it must not be
     */
    void awaitResultsOf(Input input) {
        await(resultsOf(input)).ifPresent(failure -> {
            throw failure;
        });
    }

    /**
     * Waits for the answer of {@link #resultsOf}. The timeouts of the sends limit the wait, and so does {@link UnaryCalls#within}.
     *
     * @throws HoldfastException if the wait ends early
     */
    static Optional<HoldfastException> await(CompletableFuture<Optional<HoldfastException>> results) {
        try {
            if (Timeouts.await(results, Timeouts.deadline(UnaryCalls.timeLeft()))) {
                return results.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted");
        }
        throw HoldfastException.notApplied(
                ErrorReason.DEADLINE_EXPIRED,
                "allow more time or look at the cluster: earlier sends of this client are not stored yet");
    }

    /** @throws HoldfastException if earlier sends have no answer in time */
    void flush(Duration timeout) {
        if (!Timeouts.awaitSends(List.of(answered()), timeout)) {
            throw new HoldfastException(
                    ErrorReason.DEADLINE_EXPIRED,
                    WriteOutcome.UNKNOWN,
                    "allow more time or look at the cluster: records are not acknowledged yet");
        }
    }
}
