package io.holdfast.consensus.queue;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.queue.state.DeadLetters;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusMap;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.RecordPhase;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Explains to operators the state of a record in a group, the reason, and what will happen next. */
final class Explanation {
    private Explanation() {}

    /**
     * @param before an earlier record of the same key that blocks this one; null if there is none or the group does not keep the order of
     *     keys
     * @param undelivered number of records between the group's cursor and this one that the group may want
     * @param waiters number of members that wait for records of this partition
     */
    static ExplainRecordResponse of(
            @Nullable QueueState state,
            @Nullable QueuePolicy policy,
            long offset,
            @Nullable Long before,
            long undelivered,
            long clockMs,
            long firstOffset,
            long localStart,
            long endOfLog,
            int waiters) {
        ExplainRecordResponse.Builder answer = ExplainRecordResponse.newBuilder();
        if (offset >= endOfLog) {
            return answer.setPhase(RecordPhase.RECORD_PHASE_NOT_WRITTEN)
                    .addExplanation("The log ends at offset " + endOfLog + ": this record has not been written yet.")
                    .build();
        }
        if (offset < firstOffset) {
            return answer.setPhase(RecordPhase.RECORD_PHASE_GONE)
                    .addExplanation("The log starts at offset " + firstOffset + ": the record has been trimmed.")
                    .build();
        }
        if (offset < localStart) {
            return answer.setPhase(RecordPhase.RECORD_PHASE_SETTLED)
                    .addExplanation("The record is settled, or the group started after it.")
                    .addExplanation("The records before offset " + localStart
                            + " are in the tier. Readers and consumer groups can read them, but queue groups cannot.")
                    .build();
        }
        if (state == null) {
            return answer.setPhase(RecordPhase.RECORD_PHASE_READY)
                    .addExplanation("The group has not started in this partition: no member has asked for records.")
                    .addExplanation("It starts with the first poll.")
                    .build();
        }
        StatusRange run = state.runs().at(offset);
        if (run == null && offset < state.floor()) {
            return answer.setPhase(RecordPhase.RECORD_PHASE_SETTLED)
                    .addExplanation("The record is settled, or the group started after it."
                            + " This applies to all records below offset "
                            + state.floor() + ".")
                    .build();
        }
        if (run == null && state.phase(offset) == RunPhase.RUN_PHASE_DONE) {
            return answer.setPhase(RecordPhase.RECORD_PHASE_SETTLED)
                    .addExplanation(
                            "The group passes over it: it was aborted, redriven for another group, or settled in a snapshot.")
                    .build();
        }
        if (run == null) {
            answer.setPhase(RecordPhase.RECORD_PHASE_READY)
                    .addExplanation("It has not been delivered yet: "
                            + (policy != null && policy.isSelective() ? "at most " : "") + undelivered
                            + " undelivered records come before it.");
            whyNothingNew(state, answer);
            return whyNotNow(state, policy, before, waiters, answer).build();
        }
        Status status = run.status();
        answer.setDeliveryCount(status.delivered())
                .setFailureCount(status.failed())
                .setMember(status.member());
        Status.Failure failure = status.failure();
        if (failure != null) {
            answer.setLastFailure(failure.reason());
        }
        if (NonExpiringLeases.isKept(status)) {
            return answer.setPhase(RecordPhase.RECORD_PHASE_LEASED)
                    .addExplanation("Member '" + status.member() + "' holds its lease, delivery number "
                            + status.delivered() + ", for " + text(clockMs - status.leasedMs()) + ".")
                    .addExplanation("The lease does not expire: it lasts until the consumer settles the record, or its"
                            + " connection or node ends.")
                    .build();
        }
        switch (status.phase()) {
            case RUN_PHASE_LEASED -> {
                answer.setPhase(RecordPhase.RECORD_PHASE_LEASED)
                        .setRemaining(duration(status.dueMs() - clockMs))
                        .addExplanation("Member '" + status.member() + "' holds its lease, delivery number "
                                + status.delivered() + ".")
                        .addExplanation("If the member does not settle it or extend the lease within "
                                + text(status.dueMs() - clockMs)
                                + ", this counts as a failure and the record is delivered again"
                                + (policy != null && status.failed() + 1 >= policy.failuresMax()
                                        ? ", or dead-lettered, because it would be failure number "
                                                + (status.failed() + 1) + " of " + policy.failuresMax()
                                        : "")
                                + ".");
                if (policy != null && status.leasedMs() != Status.NO_TIME) {
                    answer.addExplanation(
                            "The member has held it for " + text(clockMs - status.leasedMs()) + " and loses it after "
                                    + text(policy.leaseTotalMaxMs()) + " even if it extends the lease.");
                }
            }
            case RUN_PHASE_WAITING -> {
                boolean due = status.dueMs() <= clockMs;
                answer.setPhase(due ? RecordPhase.RECORD_PHASE_READY : RecordPhase.RECORD_PHASE_WAITING)
                        .setRemaining(duration(status.dueMs() - clockMs))
                        .addExplanation(failures(status) + ".")
                        .addExplanation(
                                due
                                        ? "Its retry is due."
                                        : "It is delivered again in " + text(status.dueMs() - clockMs) + ".");
                if (due) {
                    whyNotNow(state, policy, before, waiters, answer);
                }
            }
            case RUN_PHASE_READY -> {
                answer.setPhase(RecordPhase.RECORD_PHASE_READY)
                        .addExplanation(
                                status.delivered() == 0
                                        ? "It was passed over so far, or redriven, and is next in line."
                                        : "It was delivered " + status.delivered() + " times and released.");
                whyNotNow(state, policy, before, waiters, answer);
            }
            case RUN_PHASE_PARKED ->
                answer.setPhase(RecordPhase.RECORD_PHASE_PARKED)
                        .addExplanation(failures(status)
                                + ", and the group delivers no later record of its key before this one is decided.")
                        .addExplanation("It waits for a decision: accept, retry or reject (holdfast queue decide).");
            case RUN_PHASE_DEAD -> explainDead(state, offset, answer);
            default ->
                answer.setPhase(RecordPhase.RECORD_PHASE_SETTLED)
                        .addExplanation("It is settled; earlier records are not.");
        }
        return answer.build();
    }

    /** For a record that a selective group does not want. */
    static ExplainRecordResponse ofUnwanted(QueuePolicy policy) {
        return ExplainRecordResponse.newBuilder()
                .setPhase(RecordPhase.RECORD_PHASE_SETTLED)
                .addExplanation((policy.filter().headers().isEmpty() ? "Its subject" : "It")
                        + " does not match the group's filter: "
                        + policy.filter().text() + ".")
                .addExplanation("The group passes over it, and never delivers it.")
                .build();
    }

    private static String failures(Status status) {
        Status.Failure last = status.failure();
        return "It failed " + status.failed() + " times"
                + (last == null || last.reason().isEmpty() ? "" : ", the last time because: " + last.reason());
    }

    /** Reasons that apply only to records that were never delivered. */
    private static void whyNothingNew(QueueState state, ExplainRecordResponse.Builder answer) {
        StatusMap runs = state.runs();
        if (runs.size() >= Candidates.runsMax(state)) {
            answer.addExplanation(
                    "The group has settled too many records out of order in this partition, and gets no new"
                            + " ones until the oldest of the others are settled. The first of them is record "
                            + state.floor()
                            + ".");
        }
    }

    private static void explainDead(QueueState state, long offset, ExplainRecordResponse.Builder answer) {
        DeadRecord dead = state.dead().oldest(Integer.MAX_VALUE).stream()
                .filter(record -> record.getOffset() == offset)
                .findFirst()
                .orElse(DeadRecord.newBuilder().setReason("it is dead").build());
        answer.setPhase(RecordPhase.RECORD_PHASE_DEAD)
                .addExplanation("The group has given up on it: "
                        + (dead.getReason().isEmpty() ? "it was rejected" : dead.getReason()) + ".")
                .addExplanation(
                        "It will be moved to the dead-letter " + (DeadLetters.isRouted(dead) ? "exchange." : "topic."));
    }

    private static ExplainRecordResponse.Builder whyNotNow(
            QueueState state,
            @Nullable QueuePolicy policy,
            @Nullable Long before,
            int waiters,
            ExplainRecordResponse.Builder answer) {
        StatusMap runs = state.runs();
        long leased = runs.records(RunPhase.RUN_PHASE_LEASED);
        if (policy == null) {
            return answer.addExplanation("The group has been deleted.");
        }
        if (policy.paused()) {
            return answer.addExplanation("The group is paused: nothing is delivered until it is resumed.");
        }
        if (policy.held().all()) {
            return answer.addExplanation(
                    "The partition was split off from another one, in which the group has not yet settled earlier records"
                            + " of the same keys. Delivery starts when they are settled.");
        }
        if (state.dead().pendingCount() > RecordSelector.DEAD_PENDING_MAX) {
            return answer.addExplanation("Too many dead records wait to be moved to the dead-letter topic, "
                    + state.dead().pendingCount() + ": delivery continues when some are moved.");
        }
        if (leased >= policy.inFlightMax()) {
            return answer.addExplanation("The group has reached its limit of leased records in this partition, "
                    + policy.inFlightMax() + ": delivery continues when some are settled.");
        }
        if (before != null) {
            answer.addExplanation("The group keeps the order of keys, and record " + before
                    + ", which has the same key, is not settled: explain that one.");
        }
        if (policy.isExclusive()) {
            answer.addExplanation("The group is exclusive: only its active member gets records"
                    + (leased == 0
                            ? "."
                            : ", currently " + String.join(", ", runs.leasedBy().keySet()) + "."));
        }
        return answer.addExplanation(
                waiters == 0
                        ? "No member waits for records of this partition: the record is delivered when one asks."
                        : waiters + " members wait for records of this partition:"
                                + " the record is delivered as soon as none of the reasons above applies.");
    }

    private static com.google.protobuf.Duration duration(long ms) {
        return Durations.fromMillis(Math.max(0, ms));
    }

    /** Formats a duration for people. */
    static String text(long ms) {
        return Duration.ofMillis(Math.max(0, ms)).toString().substring(2).toLowerCase(java.util.Locale.ROOT);
    }
}
