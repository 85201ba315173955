package io.holdfast.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The call of a subscription, and the responses that wait for the application. It asks gRPC for a response only while it has room. If the
 * call breaks or its node is silent, a thread opens another call that continues after the last response. Thread-safe.
 */
final class SubscribeStream {
    /** A call is replaced after this time without a response. Nodes send one at least every 5 s. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    /** A node waits up to 12 s for the leaders of homes, and then says what is wrong. */
    private static final long FIRST_RESPONSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(13);
    /** The memory of an event, or of one of its messages, besides its bytes. */
    private static final int OVERHEAD_BYTES = 256;

    private final UnaryCalls calls;
    private final ScheduledExecutorService timer;
    private final long bytesMax;
    private final long silenceNanosMax;
    private final Deque<Event> events = new ArrayDeque<>();
    private long heldBytes;
    /** For the next call. */
    private SubscribeRequest request;

    private @Nullable Attempt current;
    private boolean wasSubscribed;
    private @Nullable ScheduledFuture<?> aliveCheck;
    private @Nullable HoldfastException failure;
    private boolean closed;

    sealed interface Event {}

    record Response(SubscribeResponse response) implements Event {}

    record Disconnected(HoldfastException cause) implements Event {}

    record Reconnected() implements Event {}

    SubscribeStream(
            SubscribeRequest request,
            long bytesMax,
            Duration silenceMax,
            UnaryCalls calls,
            ScheduledExecutorService timer) {
        this.request = request;
        this.bytesMax = bytesMax;
        this.silenceNanosMax = silenceMax.toNanos();
        this.calls = calls;
        this.timer = timer;
    }

    /** Returns the first response, which {@link #next} returns too. */
    SubscribeResponse open() {
        SubscribeResponse first = calls.call(true, null, this::attempt);
        synchronized (this) {
            if (!closed) {
                long period = silenceNanosMax / 8;
                aliveCheck = timer.scheduleWithFixedDelay(this::checkAlive, period, period, TimeUnit.NANOSECONDS);
            }
        }
        return first;
    }

    private synchronized SubscribeResponse attempt(Channel channel) {
        if (closed) {
            throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "the subscription is closed");
        }
        Context caller = Context.ROOT.attach(); // the subscription outlives a call that the caller may be serving
        Attempt attempt;
        try {
            attempt = new Attempt(channel.newCall(SubjectServiceGrpc.getSubscribeMethod(), CallOptions.DEFAULT));
        } finally {
            Context.ROOT.detach(caller);
        }
        attempt.call.start(attempt, new Metadata());
        current = attempt;
        attempt.call.sendMessage(request);
        attempt.call.halfClose();
        attempt.ask();
        long deadline = System.nanoTime() + FIRST_RESPONSE_NANOS_MAX;
        while (attempt.first == null) {
            if (attempt.refusal != null) {
                throw attempt.refusal;
            }
            if (closed || deadline - System.nanoTime() <= 0) {
                cancel();
                throw Status.DEADLINE_EXCEEDED
                        .withDescription("try again: the node did not confirm the subscription")
                        .asRuntimeException();
            }
            await(deadline - System.nanoTime());
        }
        return attempt.first;
    }

    /** One call. Its fields are guarded by the stream. */
    private final class Attempt extends ClientCall.Listener<SubscribeResponse> {
        private final ClientCall<SubscribeRequest, SubscribeResponse> call;
        private @Nullable SubscribeResponse first;
        private @Nullable StatusRuntimeException refusal;
        private boolean isAsked;
        private long askedNanos;

        Attempt(ClientCall<SubscribeRequest, SubscribeResponse> call) {
            this.call = call;
        }

        void ask() {
            if (!isAsked && heldBytes < bytesMax) {
                isAsked = true;
                askedNanos = System.nanoTime();
                call.request(1);
            }
        }

        @Override
        public void onMessage(SubscribeResponse response) {
            synchronized (SubscribeStream.this) {
                if (current != this) {
                    return;
                }
                if (first == null) {
                    first = response;
                    if (wasSubscribed) {
                        add(new Reconnected());
                    }
                    wasSubscribed = true;
                }
                if (!response.getPosition().isEmpty() && !request.getLive()) {
                    request =
                            request.toBuilder().setAfter(response.getPosition()).build();
                }
                add(new Response(response));
                isAsked = false;
                ask();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            StatusRuntimeException end = status.isOk()
                    ? Status.UNAVAILABLE
                            .withDescription("the node ended the call")
                            .asRuntimeException()
                    : status.asRuntimeException(trailers);
            synchronized (SubscribeStream.this) {
                if (current != this) {
                    return;
                }
                current = null;
                if (first == null) {
                    refusal = end;
                    SubscribeStream.this.notifyAll();
                } else {
                    broken(GrpcErrors.of(end));
                }
            }
        }
    }

    private synchronized void checkAlive() {
        Attempt attempt = current;
        if (attempt != null
                && attempt.first != null
                && attempt.isAsked
                && System.nanoTime() - attempt.askedNanos > silenceNanosMax) {
            cancel();
            broken(HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "the node does not answer"));
        }
    }

    private synchronized void broken(HoldfastException cause) {
        // A node reports damage only when no replica can read the records.
        if (!cause.isRetryable() || cause.reason() == ErrorReason.DATA_DAMAGED) {
            fail(cause);
            return;
        }
        add(new Disconnected(cause));
        calls.preferAnother();
        Thread thread = new Thread(this::reconnect, "holdfast-resubscribe");
        thread.setDaemon(true);
        thread.start();
    }

    private void reconnect() {
        while (awaitRoom()) {
            try {
                UnaryCalls.pause();
                calls.call(true, null, this::attempt);
                return;
            } catch (HoldfastException e) {
                if (!e.isRetryable()) {
                    fail(e);
                    return;
                }
            }
        }
    }

    /** Returns false if the stream is closed. */
    private synchronized boolean awaitRoom() {
        while (!closed && heldBytes >= bytesMax) {
            await(Long.MAX_VALUE);
        }
        return !closed;
    }

    private synchronized void fail(HoldfastException cause) {
        failure = cause;
        notifyAll();
    }

    private synchronized void add(Event event) {
        events.add(event);
        heldBytes += bytes(event);
        notifyAll();
    }

    private static long bytes(Event event) {
        return event instanceof Response held
                ? held.response.getSerializedSize() + OVERHEAD_BYTES * (1L + held.response.getMessagesCount())
                : OVERHEAD_BYTES;
    }

    /**
     * The next event. Null if none arrives in time, or if the stream is closed.
     *
     * @throws HoldfastException after the last event, if the subscription cannot continue
     */
    synchronized @Nullable Event next(long timeoutNanos) {
        long begun = System.nanoTime();
        while (events.isEmpty()) {
            if (failure != null && !closed) {
                throw failure;
            }
            long left = timeoutNanos - (System.nanoTime() - begun);
            if (closed || left <= 0) {
                return null;
            }
            await(left);
        }
        Event event = events.remove();
        heldBytes -= bytes(event);
        if (current != null) {
            current.ask();
        } else {
            notifyAll();
        }
        return event;
    }

    private synchronized void await(long nanos) {
        try {
            TimeUnit.NANOSECONDS.timedWait(this, nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted");
        }
    }

    private synchronized void cancel() {
        if (current != null) {
            current.call.cancel("the client ended the call", null);
            current = null;
        }
    }

    synchronized void close() {
        closed = true;
        events.clear();
        cancel();
        if (aliveCheck != null) {
            aliveCheck.cancel(false);
        }
        notifyAll();
    }
}
