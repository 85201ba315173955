package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.WakeUps;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The messages to be sent on a connection. Messages added while others are being sent go out together, in one system call. Heartbeats and
 * small entries of many groups thus share its cost. Any thread.
 */
final class Outbox {
    private final Channel channel;
    private final Queue<ByteBuf> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Runnable wakeUp = this::schedule;

    Outbox(Channel channel) {
        this.channel = channel;
    }

    void put(ByteBuf message) {
        waiting.add(message);
        WakeUps.wake(wakeUp);
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::send);
            } catch (RejectedExecutionException e) {
                discard();
            }
        }
    }

    private void send() {
        scheduled.set(false);
        if (!channel.isActive()) {
            discard();
            return;
        }
        for (ByteBuf message = waiting.poll(); message != null; message = waiting.poll()) {
            channel.write(message, channel.voidPromise());
        }
        channel.flush();
    }

    /** Releases messages that will not be sent. */
    void discard() {
        for (ByteBuf message = waiting.poll(); message != null; message = waiting.poll()) {
            message.release();
        }
    }
}
