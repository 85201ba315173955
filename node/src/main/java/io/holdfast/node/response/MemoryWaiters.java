package io.holdfast.node.response;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The clients that wait for the same memory. Many similar clients may never read, and each of them then holds the memory until it is evicted.
 * So most turns go to waiters that differ from the majority, and the rest to the one that has waited longest. The budget guards it.
 */
final class MemoryWaiters {
    private static final long ALONE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final Comparator<Waiter> BY_WAIT =
            Comparator.comparingLong(Waiter::sinceNanos).thenComparingLong(Waiter::number);

    private final NavigableSet<Waiter> byWait = new TreeSet<>(BY_WAIT);
    private final NavigableSet<Waiter> byConnection =
            new TreeSet<>(Comparator.comparingLong(Waiter::connectedNanos).thenComparingLong(Waiter::number));

    /** No other waiter has connected shortly before these. */
    private final NavigableSet<Waiter> alone = new TreeSet<>(BY_WAIT);

    record Waiter(
            ResponseAccount recipient,
            SizeClass.Account account,
            long bytes,
            long sinceNanos,
            long number,
            CompletableFuture<Reservation> granted) {
        long connectedNanos() {
            return recipient.connectedNanos;
        }
    }

    void add(Waiter waiter) {
        byWait.add(waiter);
        byConnection.add(waiter);
        Waiter before = byConnection.lower(waiter);
        if (before == null || areApart(before, waiter)) {
            alone.add(waiter);
        }
        Waiter after = byConnection.higher(waiter);
        if (after != null && !areApart(waiter, after)) {
            alone.remove(after);
        }
    }

    private static boolean areApart(Waiter earlier, Waiter later) {
        return later.connectedNanos() - earlier.connectedNanos() >= ALONE_NANOS;
    }

    boolean remove(Waiter waiter) {
        alone.remove(waiter);
        byConnection.remove(waiter);
        return byWait.remove(waiter);
    }

    Waiter next(long turn) {
        return switch (Math.floorMod(turn, 6)) {
            case 0, 3 -> byConnection.last();
            case 1, 4 -> alone.isEmpty() ? byWait.first() : alone.first();
            case 2 -> byWait.last(); // a client that was served, and is back for more
            default -> byWait.first();
        };
    }

    boolean isEmpty() {
        return byWait.isEmpty();
    }

    Stream<Waiter> stream() {
        return byWait.stream();
    }
}
