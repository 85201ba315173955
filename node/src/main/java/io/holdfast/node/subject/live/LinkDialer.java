package io.holdfast.node.subject.live;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.holdfast.internal.v1.LinkBatch;
import io.holdfast.internal.v1.LinkRequest;
import io.holdfast.internal.v1.LinkResponse;
import io.holdfast.internal.v1.LiveServiceGrpc;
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
    /** For a node whose version has no live messages. It invites this one after its upgrade. */
    private static final long RETRY_MS_UNSUPPORTED = 30_000;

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
    /** During an attempt, whose failure may then be outdated. */
    private boolean wasInvited;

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
        wasInvited = attempt != null;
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
            return timer.schedule(() -> executor.execute(Context.ROOT.wrap(task)), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            return null;
        }
    }

    private void dial() {
        Attempt next = new Attempt(channels.get());
        boolean isNeeded;
        synchronized (this) {
            isNeeded = !isClosed && attempt == null;
            if (isNeeded) {
                attempt = next;
            }
        }
        if (isNeeded) {
            next.start();
        } else {
            next.close();
        }
    }

    private synchronized void dialAgain(boolean wasLinked, Status status) {
        attempt = null;
        if (wasLinked) {
            retryMs = RETRY_MS_MIN;
        }
        boolean isUnsupported = status.getCode() == Status.Code.UNIMPLEMENTED && !wasInvited;
        wasInvited = false;
        dialAfter(isUnsupported ? RETRY_MS_UNSUPPORTED : retryMs);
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

    private final class Attempt extends GrpcWire {
        private final ManagedChannel channel;
        private final ClientCall<LinkRequest, LinkResponse> call;

        Attempt(ManagedChannel channel) {
            super(executor, messageBytesMax);
            this.channel = channel;
            call = channel.newCall(LiveServiceGrpc.getLinkMethod(), CallOptions.DEFAULT);
        }

        /** With the lock of the wire, so that the link's first batch waits for these calls. */
        synchronized void start() {
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(LinkResponse response) {
                            if (!isAttached()) {
                                attach(peer);
                            }
                            received(response.getBatch());
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            execute(() -> closed(status)); // gRPC may call this inside a method of the call
                        }
                    },
                    new Metadata());
            call.sendMessage(LinkRequest.newBuilder()
                    .setFromNode(self)
                    .setToNode(peer.node)
                    .build());
            call.request(Integer.MAX_VALUE);
            after(ANSWER_MS, () -> {
                if (!isAttached()) {
                    close();
                }
            });
        }

        private void closed(Status status) {
            ended();
            close();
            peer.unreachable();
            dialAgain(isAttached(), status);
        }

        @Override
        void write(LinkBatch batch) {
            call.sendMessage(LinkRequest.newBuilder().setBatch(batch).build());
        }

        @Override
        void abort() {
            channel.shutdownNow();
        }
    }
}
