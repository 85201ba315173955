package io.holdfast.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs callbacks of users, and what depends on their futures, in order and one at a time. If a callback waits, perhaps for a later one, the
 * later ones run on another thread. A callback that computes, or whose process was paused, does not count as waiting, because users rely on
 * callbacks that do not run at the same time. Thread-safe.
 */
final class Callbacks implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
    private static final long LOOK_MS = 100;
    /** Checks in a row that must find a thread waiting. A pause of the process affects only one check. */
    private static final int WAITING_LOOKS = 2;
    /** The same for a thread that does not seem to wait, but may, such as for an answer from the network. */
    private static final int RUNNING_LOOKS = 50;
    /** Limit of threads that hang in callbacks. When it is reached, later callbacks wait. */
    private static final int BLOCKED_MAX = 100;

    private final ScheduledExecutorService timer;
    private final Deque<Runnable> queue = new ArrayDeque<>();
    /** Number of the thread that runs callbacks now. Earlier threads hang in a callback, or end. */
    private int turn;

    /** Whether the thread with this number is running. */
    private boolean alive;

    private @Nullable Thread worker;

    private int blocked;
    private long begun;
    /** Checks in a row that found the same callback running and others waiting. */
    private int looks;

    private boolean watched;
    private boolean closed;

    Callbacks(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    @Override
    public synchronized void execute(Runnable callback) {
        queue.add(callback);
        if (!alive) {
            next();
        } else {
            notifyAll();
            watch();
        }
    }

    private void next() {
        alive = true;
        int mine = ++turn;
        worker = new UserThread(this, "holdfast-callbacks", false, () -> work(mine));
        worker.start();
    }

    private static final class UserThread extends Thread {
        private final Callbacks owner;
        private final boolean runsHandlers;

        UserThread(Callbacks owner, String name, boolean runsHandlers, Runnable work) {
            super(work, name);
            this.owner = owner;
            this.runsHandlers = runsHandlers;
            setDaemon(true);
        }
    }

    /** Creates a thread for the handler of a worker, a responder or a checker. It has one input at a time. */
    Thread thread(String name, Runnable work) {
        return new UserThread(this, name, true, work);
    }

    static boolean runsHandlers(Thread thread) {
        return thread instanceof UserThread ours && ours.runsHandlers;
    }

    /** Whether the current thread runs a callback or a handler for this client. */
    boolean isUserCode() {
        return Thread.currentThread() instanceof UserThread thread && thread.owner == this;
    }

    /** Whether the current thread runs a callback for this client. It must not wait for other callbacks, or for handlers. */
    boolean isCallback() {
        return isUserCode() && !runsHandlers(Thread.currentThread());
    }

    private void work(int mine) {
        Runnable callback = take(mine);
        while (callback != null) {
            try {
                callback.run();
            } catch (RuntimeException | Error e) {
                LOG.warn("a callback failed; later callbacks still run", e);
            }
            callback = take(mine);
        }
    }

    /** The next callback. Null if another thread has taken over, or the client is closed. */
    private synchronized @Nullable Runnable take(int mine) {
        while (mine == turn && queue.isEmpty() && !closed) {
            try {
                wait();
            } catch (InterruptedException e) {
                // a callback has interrupted its own thread
            }
        }
        if (mine != turn) {
            blocked--;
            return null;
        }
        begun++;
        alive = !queue.isEmpty();
        return queue.poll();
    }

    /** Schedules a check whether the current callback is still running. */
    private void watch() {
        if (!watched && !queue.isEmpty()) {
            watched = true;
            long running = begun;
            timer.schedule(() -> relieve(running), LOOK_MS, TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void relieve(long running) {
        watched = false;
        looks = !queue.isEmpty() && begun == running ? looks + 1 : 0;
        if (looks >= (isWaiting() ? WAITING_LOOKS : RUNNING_LOOKS) && blocked < BLOCKED_MAX) {
            looks = 0;
            blocked++;
            next();
        }
        watch();
    }

    private boolean isWaiting() {
        return worker != null && worker.getState() != Thread.State.RUNNABLE;
    }

    /** Runs the callbacks that are already queued. */
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
