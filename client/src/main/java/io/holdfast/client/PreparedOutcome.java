package io.holdfast.client;

/** The answer of a {@link PreparedChecker}. */
public enum PreparedOutcome {
    /** The database has committed the work of the record. */
    COMMIT,
    /** The database has not committed the work, and never will. A missing row does not prove that: its transaction may be open. */
    ROLL_BACK,
    /** The record stays prepared, and the cluster asks again. */
    UNKNOWN
}
