package io.holdfast.node.message;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;

/** A prefetch limit: how many messages one consumer, or several together, may hold. The limit can change at any time. Any thread. */
public final class Credit {
    public static final int UNLIMITED = Integer.MAX_VALUE;

    private final Set<Runnable> waiters = new LinkedHashSet<>();
    private IntSupplier limit;
    private int taken;

    public Credit(int limit) {
        this(() -> limit);
    }

    /** @param limit must take no lock. After it has risen, {@link #giveBack} wakes those who wait */
    Credit(IntSupplier limit) {
        this.limit = limit;
    }

    public synchronized int limit() {
        return limit.getAsInt();
    }

    /** A lower limit takes no message away. 0 stops the deliveries. */
    public void limit(int messages) {
        List<Runnable> woken;
        synchronized (this) {
            limit = () -> messages;
            woken = wake();
        }
        woken.forEach(Runnable::run);
    }

    /**
     * Takes as much as there is, up to {@code wanted}.
     *
     * @param whenFree if there is nothing, runs once when there is, on the thread that frees it
     */
    public synchronized int take(int wanted, Runnable whenFree) {
        int granted = Math.max(0, Math.min(wanted, free()));
        taken += granted;
        if (granted == 0) {
            waiters.add(whenFree);
        }
        return granted;
    }

    /** How much {@link #take} would grant now. It takes nothing, and treats {@code whenFree} in the same way. */
    public synchronized int available(Runnable whenFree) {
        int free = free();
        if (free <= 0) {
            waiters.add(whenFree);
            return 0;
        }
        return free;
    }

    public synchronized boolean isUsedUp() {
        return free() <= 0;
    }

    private int free() {
        return limit.getAsInt() - taken;
    }

    public void giveBack(int messages) {
        List<Runnable> woken;
        synchronized (this) {
            taken -= messages;
            woken = wake();
        }
        woken.forEach(Runnable::run);
    }

    /** For a consumer that ends while it waits. */
    public synchronized void forget(Runnable whenFree) {
        waiters.remove(whenFree);
    }

    private List<Runnable> wake() {
        if (waiters.isEmpty() || free() <= 0) {
            return List.of();
        }
        List<Runnable> woken = new ArrayList<>(waiters);
        waiters.clear();
        return woken;
    }
}
