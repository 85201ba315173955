package io.holdfast.chaos.history;

/**
 * A return of the system to an earlier state, at most once in a history. It may undo the operations that are {@link Event#isAtRisk at
 * risk}, and no others.
 */
public enum Rollback {
    /** A backup is restored. Settled records may be delivered again, and new records get the offsets of the lost ones. */
    RESTORE,
    /** The system continues from replicas that may be behind. */
    RECOVERY;

    /** The {@code f} of its event. */
    public static final String FAULT = "rollback";

    /** Whether a record may be delivered again although its settlement was confirmed. */
    public boolean mayRepeat(boolean isSettlementAtRisk) {
        return isSettlementAtRisk || this == RESTORE;
    }
}
