package io.holdfast.consensus.raft;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntFunction;

/** Why a group could not accept an entry or confirm a read. */
public final class GroupFailure extends Exception {
    private static final long serialVersionUID = 1L;
    private static final Duration SOON = Duration.ofMillis(50);

    private final Reason reason;
    private final boolean isAppended;

    /** What the caller can do about it. */
    public enum Reason {
        /** Ask the leader. */
        NOT_LEADER,
        /** Send less. */
        OVERLOADED,
        /** Try again. */
        UNAVAILABLE
    }

    /**
     * @param isAppended whether any node may have the entry in its log. If so, it may still take effect
     * @param message completes the sentence "the partition cannot answer now"; shown to users
     */
    public GroupFailure(Reason reason, boolean isAppended, String message) {
        super(message, null, false, false);
        this.reason = reason;
        this.isAppended = isAppended;
    }

    /**
     * The refusal for a failure of {@link ReplicatedGroup#propose} or {@link ReplicatedGroup#readBarrier}.
     *
     * @param addressOf API address of a node; empty if unknown
     */
    public static Refusal refusal(ReplicatedGroup group, IntFunction<String> addressOf, Throwable failure) {
        Throwable cause = FutureFailures.of(failure);
        return cause instanceof GroupFailure known
                ? known.refusal(group, addressOf)
                : unavailable(WriteOutcome.WRITE_OUTCOME_UNKNOWN, String.valueOf(cause.getMessage()));
    }

    /** The failure of a replica with {@link Participation#NONE}. */
    public static GroupFailure diskHangs(boolean isAppended) {
        return new GroupFailure(Reason.NOT_LEADER, isAppended, "the disk of this node hangs");
    }

    private Refusal refusal(ReplicatedGroup group, IntFunction<String> addressOf) {
        return switch (reason) {
            case NOT_LEADER -> notLeader(group, addressOf, outcome());
            case OVERLOADED ->
                new Refusal(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        outcome(),
                        "the partition has too many entries in flight: slow down and send it again",
                        SOON,
                        Map.of());
            case UNAVAILABLE -> unavailable(outcome(), String.valueOf(getMessage()));
        };
    }

    private WriteOutcome outcome() {
        return isAppended ? WriteOutcome.WRITE_OUTCOME_UNKNOWN : WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
    }

    private static Refusal unavailable(WriteOutcome outcome, String why) {
        return new Refusal(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                outcome,
                "try again in a moment: the partition cannot answer now (" + why + ")",
                SOON,
                Map.of());
    }

    /** The refusal of a replica that does not lead, before anything was written. */
    public static Refusal notLeader(ReplicatedGroup group, IntFunction<String> addressOf) {
        return notLeader(group, addressOf, WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
    }

    private static Refusal notLeader(ReplicatedGroup group, IntFunction<String> addressOf, WriteOutcome outcome) {
        int leader = group.leaderNode();
        if (group.isLeader()) {
            leader = 0; // it did not lead when it refused, and may lose its leadership again
        }
        return Refusal.notLeader(outcome, leader, leader == 0 ? "" : addressOf.apply(leader));
    }
}
