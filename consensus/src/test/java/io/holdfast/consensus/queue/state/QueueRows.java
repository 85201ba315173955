package io.holdfast.consensus.queue.state;

import io.holdfast.internal.v1.QueueRow;

/** The stored form of queue groups, for tests that restart a table. */
public final class QueueRows {
    private QueueRows() {}

    /** All of a group in one row, as old checkpoints have it. */
    public static QueueRow rowOf(QueueState state) {
        QueueRow.Builder row = state.row().toBuilder();
        state.runs().all().forEach(run -> row.addRuns(run.row()));
        return row.build();
    }
}
