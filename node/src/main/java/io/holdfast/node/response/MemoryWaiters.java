package io.holdfast.node.response;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The clients that wait for the same memory. Many similar clients may never read, and each of them then holds the memory until it is evicted.
 * So most turns go to waiters that differ from the majority, and the rest to the one that has waited longest. All waiters of a
 * connection share one place, so that many reads at once get no more turns than one. The budget guards it.
 */
final class MemoryWaiters {
    /** More waiters that have connected in the same second are a crowd. */
    private static final int FEW = 4;

    private static final int TURNS_PER_OLDEST = 4;

    private static final Comparator<Place> BY_WAIT =
            Comparator.comparingLong(Place::sinceNanos).thenComparingLong(Place::number);

    private final Map<ResponseRecipient, Place> places = new HashMap<>();
    private final NavigableSet<Place> byWait = new TreeSet<>(BY_WAIT);
    private final NavigableSet<Place> byConnection =
            new TreeSet<>(Comparator.comparingLong(Place::connectedNanos).thenComparingLong(Place::number));
    private final SetMultimap<Long, Waiter> bySecond = HashMultimap.create();

    /** Those that are not part of a crowd, or have proved to be fast. */
    private final NavigableSet<Place> alone = new TreeSet<>(BY_WAIT);

    private long placesSoFar;
    private long turn;

    record Waiter(
            ResponseRecipient recipient,
            SizeClass.Account account,
            long bytes,
            long sinceNanos,
            CompletableFuture<Reservation> granted) {}

    /** @param waiters of one connection, the oldest first */
    private record Place(long connectedNanos, long sinceNanos, long number, Set<Waiter> waiters) {
        Waiter first() {
            return waiters.iterator().next();
        }
    }

    void add(Waiter waiter) {
        Place place = places.get(waiter.recipient());
        if (place == null) {
            place = enter(waiter.recipient(), waiter.sinceNanos(), new LinkedHashSet<>());
        }
        place.waiters().add(waiter);
        if (waiter.recipient().isProven()) {
            alone.add(place);
            return;
        }
        Set<Waiter> together = connectedWith(waiter);
        if (together.size() < FEW) {
            alone.add(place);
        } else if (together.size() == FEW) {
            together.forEach(one -> alone.remove(placeOf(one)));
        }
        together.add(waiter);
    }

    private Place enter(ResponseRecipient recipient, long sinceNanos, Set<Waiter> waiters) {
        Place place = new Place(recipient.connectedNanos, sinceNanos, placesSoFar++, waiters);
        places.put(recipient, place);
        byWait.add(place);
        byConnection.add(place);
        return place;
    }

    private void leave(ResponseRecipient recipient, Place place) {
        places.remove(recipient);
        byWait.remove(place);
        byConnection.remove(place);
        alone.remove(place);
    }

    private Place placeOf(Waiter waiter) {
        return Objects.requireNonNull(places.get(waiter.recipient()));
    }

    private Set<Waiter> connectedWith(Waiter waiter) {
        return bySecond.get(TimeUnit.NANOSECONDS.toSeconds(waiter.recipient().connectedNanos));
    }

    boolean remove(Waiter waiter) {
        Place place = places.get(waiter.recipient());
        if (place == null || !place.waiters().remove(waiter)) {
            return false;
        }
        connectedWith(waiter).remove(waiter);
        if (place.waiters().isEmpty()) {
            leave(waiter.recipient(), place);
        }
        return true;
    }

    boolean hasLone() {
        return !alone.isEmpty();
    }

    Waiter next(boolean prefersLone) {
        if (prefersLone && hasLone()) {
            return alone.first().first();
        }
        return (turn % TURNS_PER_OLDEST == TURNS_PER_OLDEST - 1 ? byWait.first() : byConnection.last()).first();
    }

    /** The connection of the waiter goes to the end of the line. */
    void endTurn(Waiter served, boolean prefersLone) {
        if (!prefersLone || !hasLone()) {
            turn++;
        }
        ResponseRecipient recipient = served.recipient();
        Place before = placeOf(served);
        boolean isLone = alone.contains(before);
        leave(recipient, before);
        Place last = enter(recipient, recipient.budget.timer.nanoTime(), before.waiters());
        if (isLone) {
            alone.add(last);
        }
    }

    boolean isEmpty() {
        return byWait.isEmpty();
    }

    Stream<Waiter> stream() {
        return byWait.stream().flatMap(place -> place.waiters().stream());
    }
}
