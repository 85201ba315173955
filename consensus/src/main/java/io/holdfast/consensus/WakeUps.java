package io.holdfast.consensus;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Batches wake-ups: a thread queues many tasks for another one, and wakes it once. Only the wake-up waits: the work itself is queued at once,
 * so it keeps its order with the work of other threads. Any thread.
 */
public final class WakeUps {
    private static final ThreadLocal<WakeUps> OF_THREAD = ThreadLocal.withInitial(WakeUps::new);

    private final Set<Runnable> due = new LinkedHashSet<>();
    private boolean isCollecting;

    private WakeUps() {}

    /** Runs the work, and then each wake-up that it has asked for, even if it fails. The work must not wait for a thread that it wakes. Calls may be nested. */
    public static void together(Runnable work) {
        WakeUps own = OF_THREAD.get();
        if (own.isCollecting) {
            work.run();
            return;
        }
        own.isCollecting = true;
        try {
            work.run();
        } finally {
            own.isCollecting = false;
            own.runDue();
        }
    }

    private void runDue() {
        if (!due.isEmpty()) {
            Runnable[] all = due.toArray(new Runnable[0]);
            due.clear();
            for (Runnable wakeUp : all) {
                wakeUp.run();
            }
        }
    }

    /**
     * Runs the wake-up at once, or at the end of {@link #together}. There, the same object runs only once.
     *
     * @param wakeUp must neither block nor throw
     */
    public static void wake(Runnable wakeUp) {
        WakeUps own = OF_THREAD.get();
        if (own.isCollecting) {
            own.due.add(wakeUp);
        } else {
            wakeUp.run();
        }
    }
}
