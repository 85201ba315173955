package io.holdfast.node.security;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.consensus.RateLimit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Slows down the stream of a user that has exceeded a limit. The usage belongs to the user, so a new stream gains nothing.
 *
 * <p>If the operation asks for each message, a message waits here for its turn, and the client is asked for one at a time. Otherwise
 * messages are small and only count. A stream that sends records is not ready while its user is above a limit. Any thread; the operation
 * gets one message at a time, and is never called with this object's lock.
 */
final class ThrottledStream<Q, R> extends ForwardingResponses<R> {
    private final boolean consumes;
    private final Supplier<@Nullable UserThrottle> throttle;
    private final LongSupplier clock;
    private final UserRates.Delay delay;
    private final AtomicBoolean wakesLater = new AtomicBoolean();
    private volatile Runnable onReady = () -> {};
    private volatile boolean asksForEach;

    // Guarded by this object.
    private final Deque<Q> held = new ArrayDeque<>();
    /** Messages that the operation has asked for, but the client not yet. */
    private int wanted;
    /** Messages that the client was asked for, and that the operation has not got yet. */
    private int asked;

    private boolean isPassing;
    private boolean isHalfClosed;
    private boolean hasFailed;

    /**
     * @param consumes whether responses can have records
     * @param throttle null while the user has no limits; asked for each message
     */
    ThrottledStream(
            ServerCallStreamObserver<R> client,
            boolean consumes,
            Supplier<@Nullable UserThrottle> throttle,
            LongSupplier clock,
            UserRates.Delay delay) {
        super(client);
        this.consumes = consumes;
        this.throttle = throttle;
        this.clock = clock;
        this.delay = delay;
    }

    /** The messages of the client, on their way to the operation. */
    StreamObserver<Q> counted(StreamObserver<Q> operation) {
        return new StreamObserver<>() {
            @Override
            public void onNext(Q request) {
                arrived(() -> held.add(request), operation);
            }

            @Override
            public void onError(Throwable failure) {
                synchronized (ThrottledStream.this) {
                    hasFailed = true;
                    held.clear();
                }
                operation.onError(failure);
            }

            @Override
            public void onCompleted() {
                arrived(() -> isHalfClosed = true, operation);
            }
        };
    }

    private void arrived(Runnable note, StreamObserver<Q> operation) {
        synchronized (this) {
            note.run();
            if (isPassing) {
                return;
            }
            isPassing = true;
        }
        pass(operation);
    }

    /** Passes on messages until none is left, or one must wait. */
    private void pass(StreamObserver<Q> operation) {
        while (true) {
            Q next;
            synchronized (this) {
                next = held.peek();
                if (hasFailed || (next == null && !isHalfClosed)) {
                    isPassing = false;
                    return;
                }
                long wait = next == null ? 0 : take(next);
                if (wait > 0) {
                    delay.run(
                            () -> pass(operation), RateLimit.askAgainAfter(wait).toNanos());
                    return;
                }
                held.poll();
                asked = Math.max(0, asked - 1);
            }
            if (next == null) {
                operation.onCompleted();
                return;
            }
            operation.onNext(next);
            request(0);
        }
    }

    /** Counts a message and returns 0, or returns the nanoseconds that it must wait. */
    private long take(Q request) {
        UserThrottle user = throttle.get();
        if (user == null) {
            return 0;
        }
        long patience = asksForEach ? 0 : Long.MAX_VALUE;
        long wait = user.request(RecordTraffic.publishedBytes(request), false, patience, clock.getAsLong());
        return wait > patience ? wait : 0;
    }

    @Override
    public void disableAutoRequest() {
        asksForEach = true;
        client.disableAutoRequest();
    }

    @Override
    public void request(int count) {
        int now;
        synchronized (this) {
            wanted += count;
            now = wanted == 0 || throttle.get() == null ? wanted : asked == 0 ? 1 : 0;
            wanted -= now;
            asked += now;
        }
        if (now > 0) {
            client.request(now);
        }
    }

    @Override
    public void onNext(R response) {
        UserThrottle user = consumes ? throttle.get() : null;
        if (user != null) {
            user.response(RecordTraffic.consumedBytes(response), Long.MAX_VALUE, clock.getAsLong());
        }
        client.onNext(response);
    }

    @Override
    public boolean isReady() {
        UserThrottle user = consumes || !asksForEach ? throttle.get() : null;
        long wait = user == null ? 0 : user.waitNanos(consumes, clock.getAsLong());
        if (wait > 0 && wakesLater.compareAndSet(false, true)) {
            delay.run(
                    () -> {
                        wakesLater.set(false);
                        onReady.run();
                    },
                    RateLimit.askAgainAfter(wait).toNanos());
        }
        return wait == 0 && client.isReady();
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        onReady = handler;
        client.setOnReadyHandler(handler);
    }
}
