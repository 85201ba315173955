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

    private static final int TURNS_PER_OLDEST = 4;

    private static final Comparator<Waiter> BY_WAIT =
            Comparator.comparingLong(Waiter::sinceNanos).thenComparingLong(Waiter::number);

    private final NavigableSet<Waiter> byWait = new TreeSet<>(BY_WAIT);
    private final NavigableSet<Waiter> byConnection =
            new TreeSet<>(Comparator.comparingLong(Waiter::connectedNanos).thenComparingLong(Waiter::number));

    private final SetMultimap<Long, Waiter> bySecond = HashMultimap.create();

    /** Those that are not part of a crowd, or have proved to be fast. */
    private final NavigableSet<Waiter> alone = new TreeSet<>(BY_WAIT);

    private long turn;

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
        if (waiter.recipient().isProven()) {
            alone.add(waiter);
            return;
        }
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

    boolean hasLone() {
        return !alone.isEmpty();
    }

    Waiter next(boolean prefersLone) {
        if (prefersLone && hasLone()) {
            return alone.first();
        }
        return turn % TURNS_PER_OLDEST == TURNS_PER_OLDEST - 1 ? byWait.first() : byConnection.last();
    }

    void endTurn(boolean prefersLone) {
        if (!prefersLone || !hasLone()) {
            turn++;
        }
    }

    boolean isEmpty() {
        return byWait.isEmpty();
    }

    Stream<Waiter> stream() {
        return byWait.stream();
    }
}
