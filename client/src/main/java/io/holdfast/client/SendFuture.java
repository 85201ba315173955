package io.holdfast.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The future of a send. Its failure is among the {@link UnseenFailures} until the program has read the failure, or has attached a further
 * step. Thread-safe.
 */
final class SendFuture<T> extends CompletableFuture<T> {
    private final UnseenFailures failures;
    private final Object sender;
    private final Warning warning;
    private final Thread thread = Thread.currentThread();
    private final long time;
    private boolean isSeen;
    private UnseenFailures.@Nullable Group group;

    /** A callback that passes the result of a record on to such a future. */
    interface Completer extends SendCallback {
        SendFuture<?> result();
    }

    /** @param sender whose flush reports the failure */
    SendFuture(SendLedger ledger, Object sender, Warning warning) {
        this.failures = ledger.failures();
        this.sender = sender;
        this.warning = warning;
        time = ledger.sending();
    }

    /** Notes the failure before the future gets it. Runs no code of users. */
    synchronized void failing(HoldfastException failure) {
        if (getNumberOfDependents() > 0) { // such as a waiting thread, or allOf
            seen();
        } else if (!isSeen && group == null) {
            group = failures.add(
                    new UnseenFailures.Origin(sender, thread, time, failure.reason(), failure.outcome()), failure);
        }
    }

    /** Runs code of users. Also logs a failure that nothing waits for. */
    void fail(HoldfastException failure) {
        failing(failure);
        if (getNumberOfDependents() == 0) {
            warning.log(failure);
        }
        completeExceptionally(failure);
    }

    private synchronized void seen() {
        isSeen = true;
        if (group != null) {
            failures.remove(group);
            group = null;
        }
    }

    private void looked() {
        if (super.isCompletedExceptionally()) {
            seen();
        }
    }

    /** Each method that attaches a step calls this one. */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        seen();
        return new CompletableFuture<>();
    }

    @Override
    public T join() {
        try {
            return super.join();
        } finally {
            looked();
        }
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        try {
            return super.get();
        } catch (ExecutionException e) {
            seen();
            throw e;
        }
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return super.get(timeout, unit);
        } catch (ExecutionException e) {
            seen();
            throw e;
        }
    }

    @Override
    public T getNow(T valueIfAbsent) {
        looked();
        return super.getNow(valueIfAbsent);
    }

    @Override
    public Throwable exceptionNow() {
        looked();
        return super.exceptionNow();
    }

    @Override
    public boolean isCompletedExceptionally() {
        looked();
        return super.isCompletedExceptionally();
    }

    @Override
    public State state() {
        looked();
        return super.state();
    }
}
