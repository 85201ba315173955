package io.holdfast.node.response;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Those who wait for the same memory. Most of a crowd may never read, and each of them then holds the memory until it is evicted. So
 * the turns rotate between the newest waiter, the oldest one that came alone, and the oldest of all. The budget guards it.
 */
final class Waiters {
    private static final Comparator<Waiter> BY_AGE =
            Comparator.<Waiter>comparingLong(one -> one.arrival().nanos()).thenComparingLong(Waiter::number);

    private final NavigableSet<Waiter> all = new TreeSet<>(BY_AGE);
    private final NavigableSet<Waiter> alone = new TreeSet<>(BY_AGE);

    /** @param isAlone whether nobody else began to wait shortly before */
    record Arrival(long nanos, boolean isAlone) {}

    record Waiter(
            Recipient recipient,
            SizeClass.Account account,
            long bytes,
            Arrival arrival,
            long number,
            CompletableFuture<Reservation> granted) {}

    void add(Waiter waiter) {
        all.add(waiter);
        if (waiter.arrival.isAlone) {
            alone.add(waiter);
        }
    }

    boolean remove(Waiter waiter) {
        alone.remove(waiter);
        return all.remove(waiter);
    }

    Waiter next(long turn) {
        return switch (Math.floorMod(turn, 5)) {
            case 0, 2 -> all.last();
            case 1, 3 -> alone.isEmpty() ? all.first() : alone.first();
            default -> all.first();
        };
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    Stream<Waiter> stream() {
        return all.stream();
    }
}
