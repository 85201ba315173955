package io.holdfast.consensus.schedule;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.consensus.component.ReplicaLeadership;
import io.holdfast.consensus.component.TableQuestion;
import io.holdfast.internal.v1.CancelCommand;
import io.holdfast.internal.v1.CancelReply;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/**
 * The scheduled records of a replica. Gives {@link ScheduleCoordinator} access to the replica, and answers questions of operators. The
 * partition can hibernate until a record is due; the node then activates it. Any thread.
 */
public final class ReplicaSchedule extends ReplicaLeadership implements ReplicaComponent, SchedulePartition {
    /** A partition with a record due within this time does not hibernate. */
    private static final long SOON_MS = 5_000;

    private final ScheduleResources resources;
    private final Log log;
    private final PreparedDecisions decisions;
    private final ScheduleCoordinator coordinator;

    /** The log of the partition. */
    public interface Log {
        /** Appends the record if it is still scheduled. The window is for a prepared one. Completes with the time of the append. */
        CompletableFuture<Long> append(ScheduledRecord record, long dedupWindowMs);
    }

    public ReplicaSchedule(Replica replica, ScheduleResources resources, Log log) {
        super(replica);
        this.resources = resources;
        this.log = log;
        coordinator = new ScheduleCoordinator(this, resources);
        decisions = new PreparedDecisions(replica, log, resources.executor());
    }

    public PreparedDecisions decisions() {
        return decisions;
    }

    public ScheduleCoordinator coordinator() {
        return coordinator;
    }

    @Override
    public boolean isActive() {
        return needsLeaderMs() < resources.clockMs().getAsLong() + SOON_MS;
    }

    /** From when on the partition must be active. Prepared records need a leader all the time, which asks about them. */
    public long needsLeaderMs() {
        return prepared() > 0 ? 0 : earliestMs();
    }

    /** Cancels scheduled records. Completes with whether each of them was still scheduled. */
    public CompletableFuture<List<Boolean>> cancel(List<SchedulePosition> positions) {
        CancelCommand.Builder cancel = CancelCommand.newBuilder();
        positions.forEach(position -> cancel.addKeys(position.toKey()));
        return replica()
                .activate()
                .thenCompose(ok -> replica().propose(ScheduleTable.TYPE, cancel.build(), CancelReply.parser()))
                .thenApply(CancelReply::getCancelledList);
    }

    @Override
    public long earliestMs() {
        return number(ScheduleTable::earliestMs);
    }

    /** Number of scheduled records. */
    public long records() {
        return number(ScheduleTable::records);
    }

    /** How many of them are prepared. */
    public long prepared() {
        return number(ScheduleTable::preparedCount);
    }

    /** When the oldest undecided record was prepared. Empty if there is none, or if the table cannot be read. */
    public OptionalLong oldestPreparedMs() {
        try {
            return prepared() == 0
                    ? OptionalLong.empty()
                    : ask(table -> table.prepared(0, 1, 1)).stream()
                            .mapToLong(first -> PreparedRecord.of(first.row()).preparedMs())
                            .findFirst();
        } catch (Refusal unreadable) {
            return OptionalLong.empty();
        }
    }

    /** Size in bytes of the scheduled records. */
    public long bytes() {
        return number(ScheduleTable::bytes);
    }

    /** If the table cannot be read, the answer is 0. A record then seems to be due, so the node opens the replica, which reports the damage. */
    private long number(ToLongFunction<ScheduleTable> question) {
        try {
            return replica().number(ScheduleTable.TYPE, question);
        } catch (Refusal unreadable) {
            return 0;
        }
    }

    @Override
    public <T> T ask(TableQuestion<ScheduleTable, T> question) {
        return replica().ask(ScheduleTable.TYPE, question);
    }

    @Override
    public CompletableFuture<Long> append(ScheduledRecord record) {
        return log.append(record, 0);
    }
}
