package io.holdfast.node.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.request.Bounds;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.Settlement;
import java.util.List;

/** Checks the outcome and the delay of a settlement. An invalid one fails alone, and its lease continues. */
final class SettlementRules {

    private SettlementRules() {}

    static void check(Settlement settlement) {
        if (settlement.getOutcome() == Outcome.UNRECOGNIZED || settlement.getOutcome() == Outcome.OUTCOME_UNSPECIFIED) {
            throw Refusal.invalid("set the outcome of each settlement: accept, release, retry, reject or extend");
        }
        if (settlement.hasDelay()) {
            boolean extend = settlement.getOutcome() == Outcome.OUTCOME_EXTEND;
            Bounds.millis(
                    "delay",
                    settlement.getDelay(),
                    extend ? GroupConfigs.LEASE_MS_MIN : 0,
                    extend ? GroupConfigs.LEASE_MS_MAX : HeldMessage.DELAY_MS_MAX);
        }
    }

    /** The settlements that can end or extend a lease. */
    static List<Settlement> valid(SettleRequest request) {
        return request.getSettlementsList().stream()
                .filter(SettlementRules::isValid)
                .toList();
    }

    private static boolean isValid(Settlement settlement) {
        try {
            check(settlement);
            return true;
        } catch (Refusal invalid) {
            return false;
        }
    }
}
