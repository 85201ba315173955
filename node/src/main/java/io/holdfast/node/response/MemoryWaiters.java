package io.holdfast.node.response;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The clients that wait for the same memory. Many similar clients may never read, and each of them then holds the memory until it is evicted.
 * So most turns go to waiters that differ from the majority, and the rest to the one that has waited longest. The budget guards it.
 */
final class MemoryWaiters {
    /** More waiters that have connected in the same second are a crowd. */
    private static final int FEW = 4;

    private static final Comparator<Waiter> BY_WAIT =
            Comparator.comparingLong(Waiter::sinceNanos).thenComparingLong(Waiter::number);

    private final NavigableSet<Waiter> byWait = new TreeSet<>(BY_WAIT);
    private final NavigableSet<Waiter> byConnection =
            new TreeSet<>(Comparator.comparingLong(Waiter::connectedNanos).thenComparingLong(Waiter::number));

    private final SetMultimap<Long, Waiter> bySecond = HashMultimap.create();

    /** Those that are not part of a crowd. */
    private final NavigableSet<Waiter> alone = new TreeSet<>(BY_WAIT);

    private int turn;

    record Waiter(
            ResponseRecipient recipient,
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
        Set<Waiter> together = connectedWith(waiter);
        if (together.size() < FEW) {
            alone.add(waiter);
        } else if (together.size() == FEW) {
            together.forEach(alone::remove);
        }
        together.add(waiter);
    }

    private Set<Waiter> connectedWith(Waiter waiter) {
        return bySecond.get(TimeUnit.NANOSECONDS.toSeconds(waiter.connectedNanos()));
    }

    boolean remove(Waiter waiter) {
        alone.remove(waiter);
        connectedWith(waiter).remove(waiter);
        byConnection.remove(waiter);
        return byWait.remove(waiter);
    }

    Waiter next() {
        return switch (Math.floorMod(turn, 4)) {
            case 0, 1 -> alone.isEmpty() ? byConnection.last() : alone.first();
            case 2 -> byConnection.last();
            default -> byWait.first();
        };
    }

    void endTurn() {
        turn++;
    }

    boolean isEmpty() {
        return byWait.isEmpty();
    }

    Stream<Waiter> stream() {
        return byWait.stream();
    }
}
