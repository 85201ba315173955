package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.LoopThread;
import io.holdfast.consensus.ThreadPools;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads of the transport: event loops for received and for sent messages, and a few threads for appenders. */
final class TransportThreads {
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int LOOPS = Math.max(1, Math.min(4, CORES / 2));
    private static final int APPENDER_THREADS = Math.max(4, 2 * CORES);
    /** Many, because each may wait for the end of an election. Idle threads end. */
    private static final int BLOCKING_THREADS = 256;

    final ThreadPoolExecutor appenders =
            ThreadPools.upTo(APPENDER_THREADS, new DefaultThreadFactory("raft-append", true));
    /** For calls that may wait. */
    final ThreadPoolExecutor blocking =
            ThreadPools.reusing(BLOCKING_THREADS, new DefaultThreadFactory("raft-call", true));

    final EventLoopGroup accept = loops("raft-accept", 1);
    final EventLoopGroup in = loops("raft-in", LOOPS);
    final EventLoopGroup out = loops("raft-out", LOOPS);
    final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("raft-timer", true));

    private EventLoopGroup loops(String name, int threads) {
        ThreadFactory factory = new DefaultThreadFactory(name, true) {
            @Override
            protected Thread newThread(Runnable loop, String numbered) {
                return new LoopThread(numbered, loop, blocking);
            }
        };
        return new MultiThreadIoEventLoopGroup(threads, factory, NioIoHandler.newFactory());
    }

    void stop() {
        timer.shutdownNow();
        appenders.shutdownNow();
        blocking.shutdownNow();
        for (EventLoopGroup loops : new EventLoopGroup[] {accept, in, out}) {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
