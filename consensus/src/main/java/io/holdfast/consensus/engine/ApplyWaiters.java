package io.holdfast.consensus.engine;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The replicas that wait for room in the {@link ApplyQueue}, in the order of their arrival. Urgent ones come first. A replica is known by the
 * task that makes it ask again. Loop thread.
 */
final class ApplyWaiters {
    /** The values are the sizes of the portions. */
    private final Map<Runnable, Long> urgent = new LinkedHashMap<>();

    private final Map<Runnable, Long> others = new LinkedHashMap<>();
    /** Valid for one turn of the loop, because a replica may have closed while it waited. */
    private final Set<Runnable> admitted = new HashSet<>();

    /** Whether it is the turn of this replica. Otherwise it waits from now on. */
    boolean admits(Runnable replica, long bytes, boolean isUrgent, long roomBytes) {
        if (admitted.remove(replica) || (roomBytes > 0 && urgent.isEmpty() && others.isEmpty())) {
            return true;
        }
        (isUrgent ? others : urgent).remove(replica);
        (isUrgent ? urgent : others).put(replica, bytes);
        return false;
    }

    /** Calls the next replicas, until their portions fill the room. */
    void admitNext(long roomBytes) {
        admitted.clear();
        admitNext(others, admitNext(urgent, roomBytes));
    }

    /** Returns the room that is left. */
    private long admitNext(Map<Runnable, Long> waiting, long roomBytes) {
        long left = roomBytes;
        while (left > 0 && !waiting.isEmpty()) {
            Map.Entry<Runnable, Long> first = waiting.entrySet().iterator().next();
            Runnable next = first.getKey();
            left -= first.getValue();
            waiting.remove(next);
            admitted.add(next);
            next.run();
        }
        return left;
    }
}
