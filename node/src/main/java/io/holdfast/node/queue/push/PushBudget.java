package io.holdfast.node.queue.push;

import io.holdfast.consensus.memory.MemoryShare;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The requests and record bytes that all pushers of a node share. The second half of each is only for the first request of a group, so
 * that slow endpoints leave room for others. Push thread only.
 */
final class PushBudget {
    static final int REQUESTS_MAX = 1024;
    static final long ACQUIRE_BYTES = 1 << 20;

    /** A record up to this size never waits for memory. The number of requests bounds them. */
    static final long SMALL_BYTES = 16 << 10;

    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private final MemoryShare memory;
    private int requests;

    PushBudget(MemoryShare memory) {
        this.memory = memory;
    }

    /** How many more requests a group may start. */
    int room(boolean hasRequests) {
        if (requests < REQUESTS_MAX / 2 && hasMuchMemory()) {
            return REQUESTS_MAX / 2 - requests;
        }
        return !hasRequests && requests < REQUESTS_MAX ? 1 : 0;
    }

    private boolean hasMuchMemory() {
        return memory.used() < memory.available();
    }

    /**
     * Takes the bytes for an acquire, and returns them; 0 if the group must wait.
     *
     * @param neededBytes of the next record, if they are known
     */
    long reserve(long neededBytes) {
        long bytes = Math.max(neededBytes, hasMuchMemory() ? ACQUIRE_BYTES : SMALL_BYTES);
        if (memory.tryTake(bytes)) {
            return bytes;
        }
        if (neededBytes > SMALL_BYTES) {
            return 0;
        }
        memory.take(SMALL_BYTES);
        return SMALL_BYTES;
    }

    void take(int moreRequests, long moreBytes) {
        requests += moreRequests;
        memory.take(moreBytes);
    }

    /** Runs the task once, when there may be room. Tasks run in the order of their arrival. */
    void whenFreed(Runnable task) {
        waiting.add(task);
    }

    void free(int fewerRequests, long fewerBytes) {
        requests -= fewerRequests;
        memory.release(fewerBytes);
        for (int left = waiting.size(); left > 0 && room(false) > 0; left--) {
            Runnable first = waiting.iterator().next();
            waiting.remove(first);
            first.run();
        }
    }
}
