package io.holdfast.consensus.queue.state;

import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueRun;

/** The offsets [from, to), which all have the same status. */
public record StatusRange(long from, long to, Status status) {
    public long length() {
        return to - from;
    }

    /** The range as checkpoints store it. */
    public QueueRun row() {
        QueueRun.Builder row = QueueRun.newBuilder()
                .setRange(OffsetRange.newBuilder().setFrom(from).setTo(to))
                .setPhase(status.phase())
                .setLeaseId(status.leaseId())
                .setMember(status.member())
                .setDueMs(status.dueMs())
                .setDelivered(status.delivered())
                .setFailed(status.failed())
                .setAlone(status.alone());
        if (status.leasedMs() != Status.NO_TIME) {
            row.setLeasedMs(status.leasedMs());
        }
        Status.Transaction frozenBy = status.frozenBy();
        if (frozenBy != null) {
            row.setProducerId(frozenBy.producerId()).setTransactionNumber(frozenBy.number());
        }
        Status.Failure failure = status.failure();
        if (failure != null) {
            row.setFirstFailureMs(failure.firstMs())
                    .setLastFailureMs(failure.lastMs())
                    .setLastFailureIndex(failure.lastIndex())
                    .setReason(failure.reason());
        }
        return row.build();
    }

    static StatusRange of(QueueRun row) {
        Status status = new Status(
                row.getPhase(),
                row.getLeaseId(),
                row.getMember(),
                row.getDueMs(),
                row.getDelivered(),
                row.getFailed(),
                row.getLastFailureMs() == 0
                        ? null
                        : new Status.Failure(
                                row.getFirstFailureMs(),
                                row.getLastFailureMs(),
                                row.getLastFailureIndex(),
                                row.getReason()),
                row.getAlone(),
                row.hasLeasedMs() ? row.getLeasedMs() : Status.NO_TIME,
                row.getTransactionNumber() == 0
                        ? null
                        : new Status.Transaction(row.getProducerId(), row.getTransactionNumber()));
        return new StatusRange(row.getRange().getFrom(), row.getRange().getTo(), status);
    }
}
