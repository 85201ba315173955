package io.holdfast.consensus.memory;

import io.holdfast.consensus.Refusal;
import java.util.EnumMap;
import java.util.Map;

/**
 * The heap that state takes, by its kind. A replica must apply whatever is committed, so a node asks here before it proposes more. The kinds
 * share one limit. A small kind can grow beyond it, so that no kind stops the others. Any thread.
 */
public final class StateMemory {
    /** A kind is small up to this part of the limit. */
    private static final int SMALL_PART = 32;

    private final MemoryShare share;
    private final MeasuredMemory total;
    private final Map<StateKind, Long> bytes = new EnumMap<>(StateKind.class);

    public StateMemory(MemoryShare share) {
        this.share = share;
        this.total = new MeasuredMemory(share);
    }

    public synchronized void set(StateKind kind, long measuredBytes) {
        long others = share.used() - bytes(kind);
        bytes.put(kind, measuredBytes);
        total.set(others + measuredBytes);
    }

    private long bytes(StateKind kind) {
        return bytes.getOrDefault(kind, 0L);
    }

    /** What a kind may take beside the others. It does not depend on other shares, because those give their memory back. */
    public synchronized long bytesMax(StateKind kind) {
        return Math.max(share.bytesMax() / SMALL_PART, share.bytesMax() - (share.used() - bytes(kind)));
    }

    public synchronized boolean isFull(StateKind kind) {
        return bytes(kind) >= bytesMax(kind);
    }

    /** Whether the kind is full, and has more than a quarter of the limit. */
    public synchronized boolean isFullAndLarge(StateKind kind) {
        return isFull(kind) && bytes(kind) > share.bytesMax() / 4;
    }

    /** Counts expected growth until the next measurement; false if there is no room for it. */
    public synchronized boolean tryGrow(StateKind kind, long moreBytes) {
        if (moreBytes <= 0) {
            return true;
        }
        if (bytes(kind) + moreBytes > bytesMax(kind)) {
            share.countShortage();
            return false;
        }
        set(kind, bytes(kind) + moreBytes);
        return true;
    }

    /** As {@link #tryGrow}, but throws a {@link Refusal}. */
    public void grow(StateKind kind, long moreBytes) {
        if (!tryGrow(kind, moreBytes)) {
            throw Refusal.invalid("delete unused " + kind.things
                    + ", or give the nodes more heap: the state of a node has reached its limit of "
                    + (share.bytesMax() >> 20) + " MiB");
        }
    }
}
