package io.holdfast.consensus;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Makes pools of threads, prepares event loops for their stop, and passes tasks to pools that may have stopped. */
public final class ThreadPools {
    private static final int IDLE_SECONDS = 30;

    private ThreadPools() {}

    /** A pool whose tasks queue when all threads are busy. Idle threads end. */
    public static ThreadPoolExecutor upTo(int threads, ThreadFactory factory) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * A pool that starts a thread only if none is idle. Starting a thread can take long on a busy machine, which matters on an event loop.
     */
    public static ThreadPoolExecutor reusing(int threadsMax, ThreadFactory factory) {
        LinkedTransferQueue<Runnable> queue = new LinkedTransferQueue<>() {
            @Override
            public boolean offer(Runnable task) {
                return tryTransfer(task);
            }
        };
        return new ThreadPoolExecutor(1, threadsMax, IDLE_SECONDS, TimeUnit.SECONDS, queue, factory, (task, pool) -> {
            if (pool.isShutdown()) {
                throw new RejectedExecutionException("closed");
            }
            queue.put(task); // all threads are busy
        });
    }

    /** Makes daemon threads that have this name. A {@code %d} in it stands for the number of the thread. */
    public static ThreadFactory daemons(String name) {
        return new ThreadFactoryBuilder().setNameFormat(name).setDaemon(true).build();
    }

    /** False if the executor refuses the task, as it does once the node or the port stops. */
    public static boolean tryExecute(Executor executor, Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    /** Drops the tasks that {@link #tryExecute} cannot pass to the executor. */
    public static Executor untilStopped(Executor executor) {
        return task -> tryExecute(executor, task);
    }

    /** The result passes the task to the executor, unless it waits there already. All calls until the task starts cause one run. */
    public static Runnable coalescing(Executor executor, Runnable task) {
        AtomicBoolean isDue = new AtomicBoolean();
        Runnable once = () -> {
            isDue.set(false);
            task.run();
        };
        return () -> {
            if (!isDue.getAndSet(true)) {
                executor.execute(once);
            }
        };
    }

    /** Closes a port, and lets its loops register the connections that it has accepted. A loop that shuts down logs each as a failure. */
    public static void stopAccepting(Channel port, EventLoopGroup loops) {
        if (port.isOpen()) {
            port.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
            loops.forEach(loop -> loop.submit(() -> {}).awaitUninterruptibly(1, TimeUnit.SECONDS));
        }
    }
}
