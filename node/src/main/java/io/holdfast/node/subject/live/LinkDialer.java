package io.holdfast.node.subject.live;

import io.grpc.ManagedChannel;
import io.holdfast.internal.v1.LinkBatch;
import io.holdfast.internal.v1.LinkRequest;
import io.holdfast.internal.v1.LinkResponse;
import io.holdfast.internal.v1.LiveServiceGrpc;
import io.holdfast.node.peer.GrpcTransport.Handlers;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a stream open to a node with a higher id. Each attempt has a connection of its own, so that it waits neither for gRPC's back-off
 * nor for TCP's retransmissions on a connection that was cut. Any thread.
 */
final class LinkDialer {
    private static final long RETRY_MS_MIN = 50;
    private static final long RETRY_MS_MAX = 1_000;

    private static final long ANSWER_MS = 5_000;

    private final int self;
    private final LivePeer peer;
    private final Supplier<ManagedChannel> channels;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final long messageBytesMax;

    // Guarded by this object. No other lock is taken with it.
    private @Nullable Attempt attempt;
    private @Nullable Future<?> retry;
    private long retryMs = RETRY_MS_MIN;

    private boolean isClosed;

    /** @param channels opens a new channel to the node */
    LinkDialer(
            int self,
            LivePeer peer,
            Supplier<ManagedChannel> channels,
            Executor executor,
            ScheduledExecutorService timer,
            long messageBytesMax) {
        this.self = self;
        this.peer = peer;
        this.channels = channels;
        this.executor = executor;
        this.timer = timer;
        this.messageBytesMax = messageBytesMax;
    }

    /** Begins an attempt, unless a stream is open or opening. */
    synchronized void dialNow() {
        retryMs = RETRY_MS_MIN;
        if (attempt == null) {
            dialAfter(0);
        }
    }

    private void dialAfter(long delayMs) {
        if (retry != null) {
            retry.cancel(false);
        }
        retry = isClosed ? null : after(delayMs, this::dial);
    }

    /** Null if the node has stopped. */
    private @Nullable Future<?> after(long delayMs, Runnable task) {
        try {
            return timer.schedule(() -> executor.execute(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            return null;
        }
    }

    private void dial() {
        Attempt next = new Attempt();
        synchronized (this) {
            if (isClosed || attempt != null) {
                return;
            }
            attempt = next;
        }
        next.start();
    }

    private synchronized void dialAgain(boolean wasLinked) {
        attempt = null;
        if (wasLinked) {
            retryMs = RETRY_MS_MIN;
        }
        dialAfter(retryMs);
        retryMs = Math.min(2 * retryMs, RETRY_MS_MAX);
    }

    void close() {
        Attempt last;
        synchronized (this) {
            isClosed = true;
            last = attempt;
            dialAfter(0);
        }
        if (last != null) {
            last.close();
        }
    }

    private final class Attempt extends LinkTransport<LinkRequest> {
        Attempt() {
            super(executor, messageBytesMax);
        }

        void start() {
            transport.dialOnDemand(
                    channels,
                    LiveServiceGrpc.getLinkMethod(),
                    new Handlers<>(this::onNext, cause -> execute(() -> closed(cause))));
            transport.send(LinkRequest.newBuilder()
                    .setFromNode(self)
                    .setToNode(peer.node)
                    .build());
            after(ANSWER_MS, () -> {
                if (!isAttached()) {
                    close();
                }
            });
        }

        private void onNext(LinkResponse response) {
            if (!isAttached()) {
                attach(peer);
            }
            received(response.getBatch());
        }

        private void closed(Throwable cause) {
            ended();
            peer.unreachable();
            dialAgain(isAttached());
        }

        @Override
        public void send(LinkBatch batch) {
            transport.send(LinkRequest.newBuilder().setBatch(batch).build());
        }
    }
}
