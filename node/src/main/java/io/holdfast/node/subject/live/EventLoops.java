package io.holdfast.node.subject.live;

import io.holdfast.consensus.ThreadPools;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.Executor;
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
        // If this loop ends, the target may still go on.
        if (own == null || own == target || !ThreadPools.tryExecute(own, handOver)) {
            handOver.run();
        }
    }
}
