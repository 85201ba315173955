package io.holdfast.node.request;

import io.holdfast.consensus.memory.MemoryShare;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts bytes of a share by their owners. The more an owner has, the more it must leave free for others: alone, a user can have half of a
 * limit, and a port three quarters. The caller locks.
 */
public final class OwnedBytes {
    private static final int PORT_BYTES_PER_FREE_BYTE = 3;

    private final MemoryShare share;
    private final Map<MemoryOwner, Long> byOwner = new HashMap<>();
    private long used;

    public OwnedBytes(MemoryShare share) {
        this.share = share;
    }

    /** @param bytes negative to release them */
    public void add(MemoryOwner owner, long bytes) {
        if (bytes == 0) {
            return;
        }
        used += bytes;
        byOwner.merge(owner, bytes, (before, more) -> before + more == 0 ? null : before + more);
        if (bytes > 0) {
            share.take(bytes);
        } else {
            share.release(-bytes);
        }
    }

    public long used() {
        return used;
    }

    long usedBy(MemoryOwner owner) {
        return byOwner.getOrDefault(owner, 0L);
    }

    /** What the share permits at this moment, with the bytes that are counted here. */
    public long capacity() {
        return Math.max(share.guaranteedBytes(), Math.min(share.bytesMax(), used + share.available()));
    }

    /** Whether the owner may add so many bytes. Its first bytes need not leave anything free. */
    public boolean fits(MemoryOwner owner, long bytes, long limit) {
        long own = usedBy(owner);
        long forOthers = own == 0 ? 0 : (own + bytes) / (owner.isUser() ? 1 : PORT_BYTES_PER_FREE_BYTE);
        return used + bytes + forOthers <= limit;
    }
}
