package io.holdfast.node.log.follow;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Limits how many partitions of a follower download from the tier at once. More would push each other's records out of the memory before
 * the client takes them. A partition is cold from its first download until it reaches the end of its log. One thread at a time.
 */
final class ColdTurns<P> {
    private final int turnsMax;
    private final Consumer<P> onTurn;
    private final Set<P> cold = new HashSet<>(2);
    private final Set<P> withTurn = new HashSet<>(2);
    private final Deque<P> waiting = new ArrayDeque<>(0);

    /** @param onTurn gets a partition that has waited */
    ColdTurns(int turnsMax, Consumer<P> onTurn) {
        this.turnsMax = turnsMax;
        this.onTurn = onTurn;
    }

    void markCold(P partition) {
        cold.add(partition);
    }

    void markLocal(P partition) {
        cold.remove(partition);
    }

    /** Whether a partition may read now. Otherwise it waits for its turn. */
    boolean admit(P partition) {
        if (!cold.contains(partition) || withTurn.contains(partition)) {
            return true;
        }
        if (withTurn.size() < turnsMax) {
            return withTurn.add(partition);
        }
        waiting.add(partition);
        return false;
    }

    /** The partition has got its records, or a failure. */
    void endTurn(P partition) {
        withTurn.remove(partition);
        passTurns();
    }

    void removeIf(Predicate<P> isGone) {
        cold.removeIf(isGone);
        withTurn.removeIf(isGone);
        waiting.removeIf(isGone);
        passTurns();
    }

    private void passTurns() {
        while (withTurn.size() < turnsMax && !waiting.isEmpty()) {
            P next = waiting.remove();
            withTurn.add(next);
            onTurn.accept(next);
        }
    }
}
