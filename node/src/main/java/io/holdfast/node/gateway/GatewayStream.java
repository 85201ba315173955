package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.request.StreamOperation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A streaming call of the API whose client is a gateway. Messages reach the operation in order, when it asks for them. The gateway bounds
 * how many wait here, as it bounds the unanswered requests of its connection. Any thread.
 *
 * @param <Q> messages to the operation
 * @param <R> messages from the operation
 */
public final class GatewayStream<Q, R> {
    private final Receiver<R> receiver;
    private final Executor executor;
    private final RequestStream<Q> operation;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private volatile Runnable onReady = () -> {};
    private volatile Runnable onCancel = () -> {};

    // Guarded by this object.
    private final Deque<Q> waiting = new ArrayDeque<>();
    /** Messages that the operation has asked for and not got. */
    private long asked;

    private boolean isPaced;
    private boolean isPassing;
    /** Whether the operation has yet to learn that no more messages come. */
    private boolean endsAfterWaiting;

    /** Gets what the operation sends, one call at a time, on any thread. Must not block. */
    public interface Receiver<R> {
        /** The bytes of a response are valid only during this call. */
        void receive(R response);

        /**
         * The last call, unless the gateway has cancelled the stream.
         *
         * @param failure null if the stream ends without an error
         */
        void ended(@Nullable Refusal failure);

        /** While false, the operation reads and leases nothing. Call {@link GatewayStream#resume} when it becomes true. */
        default boolean isReady() {
            return true;
        }
    }

    GatewayStream(StreamOperation<Q, R> call, RequestContext context, Executor executor, Receiver<R> receiver) {
        this.receiver = receiver;
        this.executor = executor;
        this.operation = call.open(context, new Client());
    }

    public void send(Q request) {
        enqueue(() -> waiting.add(request));
    }

    /** Tells the operation, after the messages that wait, that no more come. It still answers them. */
    public void halfClose() {
        enqueue(() -> endsAfterWaiting = true);
    }

    private void enqueue(Runnable note) {
        synchronized (this) {
            if (hasEnded.get()) {
                return;
            }
            note.run();
            if (!beginPassing()) {
                return;
            }
        }
        pass();
    }

    private synchronized boolean beginPassing() {
        if (isPassing || !mayPass()) {
            return false;
        }
        isPassing = true;
        return true;
    }

    private synchronized boolean mayPass() {
        return !hasEnded.get() && (waiting.isEmpty() ? endsAfterWaiting : !isPaced || asked > 0);
    }

    private void pass() {
        for (Runnable step = next(); step != null; step = next()) {
            step.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        isPassing = mayPass();
        if (!isPassing) {
            return null;
        }
        Q request = waiting.poll();
        if (request == null) {
            endsAfterWaiting = false;
            return operation::halfClose;
        }
        asked--;
        return () -> operation.receive(request);
    }

    /** Tells the operation that the receiver may be ready again. */
    public void resume() {
        onReady.run();
    }

    /** Ends the stream at once, and drops the messages that wait. */
    public void cancel() {
        if (hasEnded.compareAndSet(false, true)) {
            onCancel.run();
        }
    }

    /** The gateway, as the operation sees it. */
    private final class Client implements ResponseStream<R> {
        @Override
        public void send(R response) {
            if (!hasEnded.get()) {
                receiver.receive(response);
            }
        }

        @Override
        public boolean isReady() {
            return !hasEnded.get() && receiver.isReady();
        }

        @Override
        public void onReady(Runnable handler) {
            onReady = handler;
        }

        @Override
        public void bufferUpTo(int bytes) {
            // The receiver decides how much its connection buffers.
        }

        @Override
        public void requestManually() {
            synchronized (GatewayStream.this) {
                isPaced = true;
            }
        }

        /** Operations ask while they hold their locks, and on Raft's threads, so the executor passes the messages on. */
        @Override
        public void request(int count) {
            synchronized (GatewayStream.this) {
                asked += count;
            }
            if (beginPassing()) {
                executor.execute(GatewayStream.this::pass);
            }
        }

        @Override
        public boolean isCancelled() {
            return hasEnded.get();
        }

        @Override
        public void onCancel(Runnable handler) {
            onCancel = handler;
        }

        @Override
        public void end() {
            if (hasEnded.compareAndSet(false, true)) {
                receiver.ended(null);
            }
        }

        @Override
        public void fail(Refusal refusal) {
            if (hasEnded.compareAndSet(false, true)) {
                receiver.ended(refusal);
            }
        }
    }
}
