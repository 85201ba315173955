package io.holdfast.consensus.queue;

import io.holdfast.consensus.Rates;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.v1.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rate at which groups settle records in a partition, measured at its leader. Any thread. Not stored. */
final class SettleRates {
    private final Rates<Long> rates = new Rates<>();
    private final Map<Long, Long> settled = new HashMap<>();

    /** @param failures for each settlement the reason why it was refused, or empty */
    synchronized void count(long groupId, List<LeaseSettlement> settlements, List<Optional<Throwable>> failures) {
        long forGood = 0;
        for (int i = 0; i < settlements.size(); i++) {
            Outcome outcome = settlements.get(i).getOutcome();
            boolean ends = outcome == Outcome.OUTCOME_ACCEPT || outcome == Outcome.OUTCOME_REJECT;
            forGood += ends && failures.get(i).isEmpty() ? 1 : 0;
        }
        if (forGood > 0) {
            rates.reached(groupId, settled.merge(groupId, forGood, Long::sum), System.nanoTime());
        }
    }

    double perSecond(long groupId) {
        return rates.perSecond(groupId, System.nanoTime());
    }

    synchronized void forget(long groupId) {
        rates.forget(groupId);
        settled.remove(groupId);
    }

    synchronized void clear() {
        rates.clear();
        settled.clear();
    }
}
