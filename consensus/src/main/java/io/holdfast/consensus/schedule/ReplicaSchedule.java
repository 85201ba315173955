package io.holdfast.consensus.schedule;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.consensus.component.ReplicaLeadership;
import io.holdfast.consensus.component.TableQuestion;
import io.holdfast.internal.v1.CancelCommand;
import io.holdfast.internal.v1.CancelReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The scheduled records of a replica. Gives {@link ScheduleCoordinator} access to the replica, and answers questions of operators. The
 * partition can hibernate until a record is due; the node then activates it. Any thread.
 */
public final class ReplicaSchedule extends ReplicaLeadership implements ReplicaComponent, SchedulePartition {
    /** A partition with a record due within this time does not hibernate. */
    private static final long SOON_MS = 5_000;

    private final ScheduleResources resources;
    private final Function<ScheduledRecord, CompletableFuture<Long>> log;
    private final ScheduleCoordinator coordinator;

    /** @param log appends a record if it is still scheduled; completes with the time of the append */
    public ReplicaSchedule(
            Replica replica, ScheduleResources resources, Function<ScheduledRecord, CompletableFuture<Long>> log) {
        super(replica);
        this.resources = resources;
        this.log = log;
        coordinator = new ScheduleCoordinator(this, resources);
    }

    public ScheduleCoordinator coordinator() {
        return coordinator;
    }

    @Override
    public boolean isActive() {
        return earliestMs() < resources.clockMs().getAsLong() + SOON_MS;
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
        return log.apply(record);
    }
}
