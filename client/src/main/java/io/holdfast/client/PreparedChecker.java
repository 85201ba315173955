package io.holdfast.client;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.ScheduleMessages;
import io.holdfast.v1.ScheduleServiceGrpc;
import io.holdfast.v1.WatchPreparedRequest;
import io.holdfast.v1.WatchPreparedResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the cluster's questions about the undecided records of a producer group, one at a time, on a thread of its own. If its node
 * fails or refuses it, it tries the others until it is closed. It keeps no state, because the cluster asks again. Thread-safe.
 */
public final class PreparedChecker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PreparedChecker.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    static final Duration CLOSE_PATIENCE = Duration.ofSeconds(30);

    private final String group;
    private final Handler handler;
    private final UnaryCalls calls;
    private final ScheduleAdmin schedules;
    private final Callbacks callbacks;
    private final SendLedger ledger;
    private final Closing closing = new Closing(this::waitsForCaller);
    private final Thread thread;
    private final Context.CancellableContext watches = Context.ROOT.withCancellation();
    private volatile @Nullable HoldfastException failure;

    /** Finds the outcome of a record in your database. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Can be called while the producer's database transaction is open, several times for one record, and after its decision. An
         * exception is logged, and counts as {@link PreparedOutcome#UNKNOWN}.
         */
        PreparedOutcome check(PreparedRecord record) throws Exception;
    }

    PreparedChecker(String group, Handler handler, UnaryCalls calls, Callbacks callbacks, SendLedger ledger) {
        this.group = group;
        this.handler = handler;
        this.calls = calls;
        schedules = new ScheduleAdmin(calls);
        this.callbacks = callbacks;
        this.ledger = ledger;
        Iterator<WatchPreparedResponse> first = calls.call(true, null, this::watch);
        thread = callbacks.thread("holdfast-checker", () -> run(first));
    }

    void start() {
        thread.start();
    }

    /** Returns when the node has confirmed the watch. */
    private Iterator<WatchPreparedResponse> watch(Channel node) {
        if (watches.isCancelled()) {
            throw OpenParts.closed();
        }
        Context outer = watches.attach();
        try {
            Iterator<WatchPreparedResponse> questions = ScheduleServiceGrpc.newBlockingStub(node)
                    .watchPrepared(WatchPreparedRequest.newBuilder()
                            .setProducerGroup(group)
                            .build());
            if (questions.hasNext()) {
                questions.next();
                failure = null;
            }
            return questions;
        } finally {
            watches.detach(outer);
        }
    }

    private void run(Iterator<WatchPreparedResponse> first) {
        for (boolean isFirst = true; !watches.isCancelled(); isFirst = false) {
            try {
                Iterator<WatchPreparedResponse> questions = isFirst ? first : calls.call(true, null, this::watch);
                while (questions.hasNext() && !watches.isCancelled()) {
                    answer(questions.next());
                }
            } catch (StatusRuntimeException | HoldfastException e) {
                note(GrpcErrors.of(e));
            }
            if (!watches.isCancelled()) {
                calls.preferAnother();
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private void note(HoldfastException next) {
        if (watches.isCancelled()) {
            return;
        }
        HoldfastException last = failure;
        if (last == null || last.reason() != next.reason()) {
            LOG.warn("the checker of the producer group '{}' connects again: {}", group, next.getMessage());
        }
        failure = next;
    }

    private void answer(WatchPreparedResponse question) {
        PreparedRecord record = ScheduleMessages.prepared(question.getTopic(), question.getPrepared());
        SendLedger.Input input = ledger.receive();
        PreparedOutcome outcome = outcome(record);
        try {
            if (outcome != PreparedOutcome.UNKNOWN) {
                ledger.awaitResultsOf(input);
            }
            if (outcome == PreparedOutcome.COMMIT) {
                schedules.commit(record);
            } else if (outcome == PreparedOutcome.ROLL_BACK) {
                schedules.rollBack(record);
            }
        } catch (HoldfastException e) {
            LOG.warn(
                    "the answer {} for the message '{}' in topic '{}' failed with {}: {}",
                    outcome,
                    record.messageId(),
                    question.getTopic(),
                    e.reason(),
                    e.getMessage());
        }
    }

    private PreparedOutcome outcome(PreparedRecord record) {
        try {
            return Objects.requireNonNull(handler.check(record), "return an outcome from the handler");
        } catch (Exception | Error e) {
            LOG.warn("the check of the message '{}' failed; the cluster will ask again", record.messageId(), e);
            return PreparedOutcome.UNKNOWN;
        } finally {
            Thread.interrupted(); // a handler may leave the flag set, which would fail all calls
        }
    }

    private boolean waitsForCaller() {
        return Thread.currentThread() == thread || callbacks.isCallback();
    }

    /** Why the checker gets no questions now. Null while it is connected. */
    public @Nullable HoldfastException failure() {
        return failure;
    }

    boolean isClosed() {
        return closing.isDone();
    }

    /** Takes no more questions. A handler that is running has 30 s to return. Its own handler, and a callback, do not wait for that. */
    @Override
    public void close() {
        close(CLOSE_PATIENCE);
    }

    /** The same as {@link #close()}, but a handler has this time. */
    public void close(Duration timeout) {
        watches.cancel(null);
        closing.close(() -> {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, Timeouts.limited(timeout).toNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
