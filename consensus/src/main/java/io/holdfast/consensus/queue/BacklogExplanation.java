package io.holdfast.consensus.queue;

import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.RecordPhase;

/** Adds to the {@link Explanation} of a record what its time to live and the group's {@link BacklogPolicy} mean for it. */
final class BacklogExplanation {
    private BacklogExplanation() {}

    static ExplainRecordResponse add(
            ExplainRecordResponse explained, BacklogPolicy policy, RecordCache.Found found, long wallMs) {
        ExplainRecordResponse.Builder answer = explained.toBuilder();
        long endMs = TimeToLive.endMs(found, policy.ttlMs());
        String outcome = policy.keepsDropped() ? "makes a dead letter of it" : "drops it";
        RecordPhase phase = explained.getPhase();
        if (phase == RecordPhase.RECORD_PHASE_READY || phase == RecordPhase.RECORD_PHASE_WAITING) {
            if (endMs != TimeToLive.NEVER) {
                answer.addExplanation(lifeLeft(endMs - wallMs) + ": the group then " + outcome + ".");
            }
            if (policy.dropsOldest()) {
                answer.addExplanation("The backlog is limited to " + policy.limits()
                        + ". If that is exceeded and this record is the oldest, the group " + outcome + ".");
            }
            if (policy.priorityMax() > 0) {
                answer.addExplanation("Records with a higher priority are delivered first, wherever they are.");
            }
        } else if (phase == RecordPhase.RECORD_PHASE_LEASED && endMs != TimeToLive.NEVER) {
            answer.addExplanation(lifeLeft(endMs - wallMs) + ", but it does not expire while it is leased.");
        } else if (phase == RecordPhase.RECORD_PHASE_SETTLED && endMs <= wallMs) {
            answer.addExplanation("Its time to live is over, so it may have expired instead of being processed.");
        } else if (phase == RecordPhase.RECORD_PHASE_SETTLED && policy.dropsOldest()) {
            answer.addExplanation(
                    "It may have been dropped, because the backlog is limited to " + policy.limits() + ".");
        }
        return answer.build();
    }

    private static String lifeLeft(long ms) {
        return "Its time to live " + (ms > 0 ? "ends in " + Explanation.text(ms) : "has ended");
    }
}
