package io.holdfast.protocols.queues.temporary;

import io.holdfast.node.message.Credit;
import java.util.List;

/** Combines all prefetch limits of one AMQP or STOMP consumer. Any thread. */
final class CombinedCredit {
    private final List<Credit> all;
    private final Runnable whenFree;

    /** @param whenFree runs when there is credit again, after {@link #take} or {@link #available} has found none */
    CombinedCredit(List<Credit> all, Runnable whenFree) {
        this.all = all;
        this.whenFree = whenFree;
    }

    int available(int wanted) {
        int available = wanted;
        for (int i = 0; i < all.size() && available > 0; i++) {
            available = Math.min(available, all.get(i).available(whenFree));
        }
        return available;
    }

    int take(int wanted) {
        int granted = available(wanted);
        for (int i = 0; i < all.size() && granted > 0; i++) {
            int got = all.get(i).take(granted, whenFree);
            if (got < granted) { // another consumer was faster
                for (Credit earlier : all.subList(0, i)) {
                    earlier.giveBack(granted - got);
                }
                granted = got;
            }
        }
        return granted;
    }

    /** Other consumers that wait for these credits get their turn. This one stops waiting, and must ask again. */
    void giveBack(int messages) {
        for (Credit credit : all) {
            credit.forget(whenFree);
        }
        for (Credit credit : all) {
            credit.giveBack(messages);
        }
    }
}
