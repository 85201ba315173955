package io.holdfast.node.task;

import io.holdfast.consensus.LoopThread;
import io.holdfast.consensus.ThreadPools;
import io.netty.util.internal.ThreadExecutorMap;

/**
 * The event loop of connections on which the caller runs. To wake a thread of the pool costs more than a small append, so work that cannot
 * block stays there. Any thread.
 */
public final class EventLoop {
    private EventLoop() {}

    /** Whether the caller runs on one, and so must not block. */
    public static boolean isCurrent() {
        return ThreadExecutorMap.currentExecutor() != null && LoopThread.workers() == null;
    }

    /** Runs a task after the loop's current reads, and so without the caller's locks. Returns false on another thread, or if the loop stops. */
    public static boolean tryExecute(Runnable task) {
        return isCurrent() && ThreadPools.tryExecute(ThreadExecutorMap.currentExecutor(), task);
    }
}
