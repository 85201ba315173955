package io.holdfast.node.subject.live;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Passes the sending of live messages from one event loop to another. Any thread. */
public final class EventLoops {
    private EventLoops() {}

    /**
     * Runs {@code handOver}, which gives a task to the target. If this thread is another event loop, it first handles the rest of what it
     * has read. Otherwise the target would wake for the first message, and send many small packets.
     */
    public static void afterReads(@Nullable Executor target, Runnable handOver) {
        EventExecutor own = ThreadExecutorMap.currentExecutor();
        if (own == null || own == target) {
            handOver.run();
            return;
        }
        try {
            own.execute(handOver);
        } catch (RejectedExecutionException e) { // this loop ends, but the target may go on
            handOver.run();
        }
    }
}
