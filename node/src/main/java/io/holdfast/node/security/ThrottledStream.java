package io.holdfast.node.security;

import io.holdfast.consensus.RateLimit;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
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
final class ThrottledStream<Q, R> implements ResponseStream<R> {
    private final ResponseStream<R> client;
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
    private boolean isGone;

    /**
     * @param consumes whether responses can have records
     * @param throttle null while the user has no limits; asked for each message
     */
    ThrottledStream(
            ResponseStream<R> client,
            boolean consumes,
            Supplier<@Nullable UserThrottle> throttle,
            LongSupplier clock,
            UserRates.Delay delay) {
        this.client = client;
        this.consumes = consumes;
        this.throttle = throttle;
        this.clock = clock;
        this.delay = delay;
    }

    /** The messages of the client, on their way to the operation. */
    RequestStream<Q> counted(RequestStream<Q> operation) {
        return new RequestStream<>() {
            @Override
            public void receive(Q request) {
                arrived(() -> held.add(request), operation);
            }

            @Override
            public void halfClose() {
                arrived(() -> isHalfClosed = true, operation);
            }
        };
    }

    private void arrived(Runnable note, RequestStream<Q> operation) {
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
    private void pass(RequestStream<Q> operation) {
        while (true) {
            Q next;
            synchronized (this) {
                next = held.peek();
                if (isGone || (next == null && !isHalfClosed)) {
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
                operation.halfClose();
                return;
            }
            operation.receive(next);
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
    public void requestManually() {
        asksForEach = true;
        client.requestManually();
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
    public void send(R response) {
        UserThrottle user = consumes ? throttle.get() : null;
        if (user != null) {
            user.response(RecordTraffic.consumedBytes(response), Long.MAX_VALUE, clock.getAsLong());
        }
        client.send(response);
    }

    @Override
    public boolean hasRoom() {
        return client.hasRoom();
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
    public void onReady(Runnable handler) {
        onReady = handler;
        client.onReady(handler);
    }

    @Override
    public void onCancel(Runnable handler) {
        client.onCancel(() -> {
            synchronized (this) {
                isGone = true;
                held.clear();
            }
            handler.run();
        });
    }

    @Override
    public boolean isCancelled() {
        return client.isCancelled();
    }

    @Override
    public void receiveOnEventLoopWhile(BooleanSupplier condition) {
        client.receiveOnEventLoopWhile(condition);
    }

    @Override
    public void bufferUpTo(int bytes) {
        client.bufferUpTo(bytes);
    }

    @Override
    public void end() {
        client.end();
    }

    @Override
    public void fail(Refusal refusal) {
        client.fail(refusal);
    }
}
