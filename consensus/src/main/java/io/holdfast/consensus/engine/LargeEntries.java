package io.holdfast.consensus.engine;

import io.holdfast.consensus.raft.GroupId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The resources with which a node's replicas write large entries once: their payloads go to the state machine's files, and the journal gets
 * the rest ({@link HeldEntries}).
 */
final class LargeEntries {
    /** The files of different partitions are flushed side by side. */
    static final int THREADS = 4;

    private static final long HELD_BYTES_MAX = 64 << 20;

    private final int payloadBytesMin;
    private final Executor threads;
    private final Set<GroupId> groups = ConcurrentHashMap.newKeySet();
    /** For the loop. */
    private long heldBytes;

    private long heldBytesMax = HELD_BYTES_MAX;

    /** @param threads store the payloads. They must not be interrupted */
    LargeEntries(int payloadBytesMin, Executor threads) {
        this.payloadBytesMin = payloadBytesMin;
        this.threads = threads;
    }

    int payloadBytesMin() {
        return payloadBytesMin;
    }

    Executor threads() {
        return threads;
    }

    /** Takes note that the journal has an entry of the group without its payload. */
    void add(GroupId group) {
        groups.add(group);
    }

    /** False if the journal has all payloads of the group. Any thread. */
    boolean includes(GroupId group) {
        return groups.contains(group);
    }

    void remove(GroupId group) {
        groups.remove(group);
    }

    /** Counts the bytes of entries that wait for the journal; negative when they stop waiting. */
    void hold(long bytes) {
        heldBytes += bytes;
    }

    boolean holdsTooMuch() {
        return heldBytes > heldBytesMax;
    }

    long heldBytes() {
        return heldBytes;
    }

    void holdAtMost(long bytes) {
        heldBytesMax = Math.min(HELD_BYTES_MAX, bytes);
    }
}
