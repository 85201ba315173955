package io.holdfast.node.live;

import com.google.common.collect.ObjectArrays;
import java.util.concurrent.ThreadLocalRandom;

/** The members of a live group that match a subject. They take turns. Any thread. */
final class LiveGroup {
    final String name;
    final LiveSubscription[] members;

    /** Without synchronization: a lost update only repeats a turn. */
    private int turn = ThreadLocalRandom.current().nextInt(1 << 30);

    LiveGroup(String name, LiveSubscription[] members) {
        this.name = name;
        this.members = members;
    }

    /** A group spans all filters that match. The result serves one message, so its turn is random. */
    LiveGroup with(LiveGroup other) {
        return new LiveGroup(name, ObjectArrays.concat(members, other.members, LiveSubscription.class));
    }

    /** The next number from 0 to {@code count - 1}. */
    int nextTurn(int count) {
        return Math.floorMod(turn++, count);
    }

    /** Members that declined a message have had their turn too. */
    void skip(int turns) {
        turn += turns;
    }
}
