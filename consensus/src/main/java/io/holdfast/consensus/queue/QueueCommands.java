package io.holdfast.consensus.queue;

import io.holdfast.consensus.Activity;
import io.holdfast.consensus.component.CommandQueue;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.internal.v1.QueueReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds Raft commands from the requests of members. Adds leases for members that wait for new records. Called by {@link CommandQueue}, one
 * call at a time.
 */
final class QueueCommands implements CommandQueue.Decider<QueueRequest, QueueReply> {
    private final QueuePartition partition;
    private final Dispatcher dispatcher;
    private final LeaderClock clock;
    private final ReadyWaiters waiters;
    private final EarlyLeases earlyLeases;
    private final RecordCache.View records;
    private final Activity activity;

    /** @param activity is updated for each applied command */
    QueueCommands(
            QueuePartition partition,
            Dispatcher dispatcher,
            LeaderClock clock,
            ReadyWaiters waiters,
            EarlyLeases earlyLeases,
            RecordCache.View records,
            Activity activity) {
        this.partition = partition;
        this.dispatcher = dispatcher;
        this.clock = clock;
        this.waiters = waiters;
        this.earlyLeases = earlyLeases;
        this.records = records;
        this.activity = activity;
    }

    @Override
    public CommandQueue.@Nullable Decision<QueueRequest, QueueReply> decide(List<QueueRequest> requests) {
        if (!partition.leads()) {
            throw partition.notLeader();
        }
        records.forgetBefore(partition.ask(QueueTable::needed));
        long now = clock.nowMs();
        QueueEntry entry = new QueueEntry(partition, dispatcher, requests, now);
        entry.decide();
        earlyLeases.addTo(entry);
        return entry.isEmpty()
                ? null
                : new CommandQueue.Decision<>(entry.command(), (reply, failure) -> applied(entry, now, reply, failure));
    }

    private List<QueueRequest> applied(
            QueueEntry entry, long clockMs, @Nullable QueueReply reply, @Nullable Throwable failure) {
        activity.changed();
        clock.written(clockMs);
        List<QueueRequest> again = entry.finish(reply == null ? null : reply.getResultsList(), failure);
        waiters.wake();
        return again;
    }

    @Override
    public boolean awaitsAppends() {
        return !waiters.isEmpty();
    }

    @Override
    public boolean attractsAppends() {
        return true;
    }
}
