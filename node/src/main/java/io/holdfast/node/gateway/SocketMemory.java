package io.holdfast.node.gateway;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.memory.MemoryShare;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The buffers of all {@link OutgoingBytes}, except those that have only live messages. The less is free, the less each connection buffers.
 * If nothing is free, the connections close whose clients have read nothing for the longest time. Any thread.
 */
final class SocketMemory {
    private static final int WINDOW_BYTES_MIN = 4 << 10;
    private static final int WINDOW_BYTES_MAX = 256 << 10;
    /** The memory that is free has room for so many windows. */
    private static final int WINDOWS = 1_024;

    private static final long RECLAIM_INTERVAL_NANOS = 20_000_000;

    private final MemoryShare share;
    private final LongSupplier nanos;
    private final Set<Account> accounts = ConcurrentHashMap.newKeySet();
    private final AtomicLong reclaimedNanos;

    private record Candidate(Runnable evict, long bytes, long nanosWithoutProgress) {}

    SocketMemory(MemoryShare share, LongSupplier nanos) {
        this.share = share;
        this.nanos = nanos;
        reclaimedNanos = new AtomicLong(nanos.getAsLong());
        share.onShortage(this::reclaim);
    }

    /** @param evict closes the connection, and must not block */
    Account open(Runnable evict) {
        Account account = new Account(evict);
        accounts.add(account);
        return account;
    }

    private void reclaim() {
        long last = reclaimedNanos.get();
        long now = nanos.getAsLong();
        if (share.available() > 0 || now - last < RECLAIM_INTERVAL_NANOS || !reclaimedNanos.compareAndSet(last, now)) {
            return;
        }
        List<Candidate> candidates = accounts.stream()
                .map(one -> new Candidate(one.evict, one.bytes.get(), now - one.progressNanos))
                .filter(one -> one.bytes > 0)
                .sorted(Comparator.comparingLong(Candidate::nanosWithoutProgress)
                        .reversed())
                .toList();
        long used = share.used();
        long excess = used - Math.min(used, share.bytesMax()) / 8 * 7;
        for (int i = 0; i < candidates.size() && excess > 0; i++) {
            candidates.get(i).evict.run();
            excess -= candidates.get(i).bytes;
        }
    }

    /** The part of one connection. */
    final class Account {
        private final Runnable evict;
        private final AtomicLong bytes = new AtomicLong();
        private volatile long progressNanos;

        private Account(Runnable evict) {
            this.evict = evict;
        }

        /** How much the connection should buffer at most for one purpose. */
        int windowBytes() {
            return (int) Longs.constrainToRange(share.available() / WINDOWS, WINDOW_BYTES_MIN, WINDOW_BYTES_MAX);
        }

        void take(int taken) {
            if (bytes.get() == 0) {
                progressNanos = nanos.getAsLong();
            }
            bytes.addAndGet(taken);
            share.take(taken);
        }

        void release(int released) {
            if (released > 0) {
                progressNanos = nanos.getAsLong();
                bytes.addAndGet(-released);
                share.release(released);
            }
        }

        /** The connection still releases what it has taken. */
        void close() {
            accounts.remove(this);
        }
    }
}
