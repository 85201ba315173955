package io.holdfast.consensus.queue;

import java.util.List;

/**
 * Keeps records that always fail from holding back the others. In a round, a group gets each failed record at most once, by offset, and as
 * many other records. Only the leader's memory has the round, so a new leader begins another one. Immutable.
 *
 * @param from failed records below this offset had their turn. They are delivered only if no other record is ready, which ends the round
 * @param retries failed records that were delivered before the first other one. Later ones do not count, so that each round ends
 * @param others records that were delivered without having failed
 */
record RetryRound(long from, int retries, int others) {
    static final RetryRound NEW = new RetryRound(0, 0, 0);

    RetryRound after(List<RecordSelector.Chosen> delivered) {
        RetryRound round = this;
        for (RecordSelector.Chosen one : delivered) {
            if (!one.follows()) { // a run has one turn
                round = one.hasFailed() ? round.afterRetry(one.offset()) : round.afterOther();
            }
        }
        return round;
    }

    private RetryRound afterRetry(long offset) {
        return offset < from
                ? NEW.afterRetry(offset)
                : new RetryRound(offset + 1, others == 0 ? retries + 1 : retries, others);
    }

    private RetryRound afterOther() {
        return others + 1 >= retries ? NEW : new RetryRound(from, retries, others + 1);
    }
}
