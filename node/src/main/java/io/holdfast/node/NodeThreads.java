package io.holdfast.node;

import io.holdfast.consensus.ThreadPools;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;

/** The node's threads: for requests, for blocking work, for timers, and one for reconciliation. */
final class NodeThreads implements AutoCloseable {
    private static final int REQUEST_THREADS =
            Math.max(4, 2 * Runtime.getRuntime().availableProcessors());
    private static final int BLOCKING_THREADS = 8;
    private static final int UPLOAD_THREADS = 2;
    private static final int OPENER_THREADS = 16;
    private static final int STARTER_THREADS = 64;

    /** The newest first, so the timers stop before the pools to which they pass tasks. */
    private final Deque<ExecutorService> all = new ArrayDeque<>();

    final ExecutorService requests = pool("request", REQUEST_THREADS);
    /** Answers pings, even while all other pools wait for the disk. */
    final ExecutorService pings = pool("ping", 2);
    /** Collects the metrics. */
    final ExecutorService scrapes = pool("scrape", 2);
    /** Runs the other calls that keep the cluster running, which must not wait for the requests of clients. */
    final ExecutorService cluster = pool("cluster", REQUEST_THREADS);
    /** Tells replicas who leads them. An activation ends only then. */
    final ExecutorService leaderEvents = pool("leader-event", REQUEST_THREADS);

    final ExecutorService streamReads = pool("stream-read", REQUEST_THREADS / 2);
    final ExecutorService blocking = pool("blocking", BLOCKING_THREADS);
    /** Writes and reads the temporary files of uploads. */
    final ExecutorService uploads = pool("upload", UPLOAD_THREADS);
    /** Copies the checkpoints of partitions. Hundreds of copies can wait, and must not delay other work. */
    final ExecutorService receivers = pool("receiver", BLOCKING_THREADS);
    /** Sends checkpoints. With one pool for both directions, two nodes that copy from each other could wait for each other forever. */
    final ExecutorService senders = pool("sender", BLOCKING_THREADS);
    /** Opens and closes partitions; closing one can take a second. */
    final ExecutorService openers = pool("opener", OPENER_THREADS);
    /** Opens the partitions that were open when the node stopped. */
    final ExecutorService starters = pool("starter", STARTER_THREADS);
    /** Deletes the replicas of deleted topics. */
    final ExecutorService deleters = pool("deleter", BLOCKING_THREADS);

    /** Hands partitions over to another engine. A hand-over waits for other nodes, and must not hold up the openers. */
    final ExecutorService movers = pool("mover", OPENER_THREADS);

    final ScheduledExecutorService timer = timer("timer");
    final ScheduledExecutorService reconciler = timer("reconciler");
    final ScheduledExecutorService health = timer("health");
    final ScheduledExecutorService memory = timer("memory");
    final ScheduledExecutorService space = timer("disk-space");

    private ExecutorService pool(String name, int threads) {
        ExecutorService pool = ThreadPools.upTo(threads, factory(name));
        all.push(pool);
        return pool;
    }

    private ScheduledExecutorService timer(String name) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, factory(name));
        timer.setRemoveOnCancelPolicy(true);
        all.push(timer);
        return timer;
    }

    private static ThreadFactory factory(String name) {
        return ThreadPools.daemons(name + "-%d");
    }

    @Override
    public void close() {
        all.forEach(ExecutorService::shutdownNow);
    }
}
