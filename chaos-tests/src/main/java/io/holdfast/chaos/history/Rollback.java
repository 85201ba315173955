package io.holdfast.chaos.history;

/**
 * A return of the system to an earlier state, at most once in a history. It may undo the operations that are {@link Event#isAtRisk at
 * risk}, and no others.
 *
 * <p>In {@code backup-restore} and {@code lost-majority-lag}, the cluster returns to an earlier state. An operation is at risk if it began
 * before this rollback, and ended after the last backup began or the survivor began to stop. In {@code lost-majority}, no operation is at
 * risk. The checkers excuse only the following:
 *
 * <p>An operation at risk may be undone. A partition may lose only a suffix, and a transaction only all its records.
 *
 * <p>A record may be delivered again if its settlement was at risk, or if the protocol confirms no settlements, as in AMQP and MQTT.
 *
 * <p>A dead letter may be stored twice, and so may a message of QoS 2 that was unanswered, at risk, or still on its way.
 *
 * <p>After a restore, a record that was settled outside a transaction may be delivered again, and new records may get the offsets of lost
 * ones.
 *
 * <p>A message that a consumer got before the rollback need not come again. So the consumers of the matrix stay away from some seconds
 * before the time at risk until the rollback, and must then get their backlog. MQTT subscribers forget their packet ids at the rollback.
 *
 * <p>The survivor of {@code lost-majority-lag} lacks the same period in all partitions. No scenario covers a survivor whose partitions lag
 * by different times, or that has entries which the lost majority has replaced.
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
