package io.holdfast.node.server;

import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.node.request.ResponseStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends a replica's checkpoint at the speed of the receiver. A common limit for all transfers of the node leaves disk and network capacity
 * for clients. Blocks.
 */
final class CheckpointSender {
    private static final long RECEIVER_PATIENCE_SECONDS = 30;

    private final ResponseStream<FetchCheckpointResponse> call;
    private final RateLimiter bytesPerSecond;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ready = lock.newCondition();

    /** @param bytesPerSecond shared by all transfers of the node */
    CheckpointSender(ResponseStream<FetchCheckpointResponse> call, RateLimiter bytesPerSecond) {
        this.call = call;
        this.bytesPerSecond = bytesPerSecond;
        call.onReady(this::wake);
        call.onCancel(this::wake);
    }

    private void wake() {
        lock.lock();
        try {
            ready.signalAll();
        } finally {
            lock.unlock();
        }
    }

    void send(FetchCheckpointResponse part) {
        bytesPerSecond.acquire(Math.max(1, part.getSerializedSize()));
        lock.lock();
        try {
            while (!call.isReady() && !call.isCancelled()) {
                if (!ready.await(RECEIVER_PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                    throw new IllegalStateException("the receiver does not accept data");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } finally {
            lock.unlock();
        }
        if (call.isCancelled()) {
            throw new IllegalStateException("the receiver has cancelled the transfer");
        }
        call.send(part);
    }
}
