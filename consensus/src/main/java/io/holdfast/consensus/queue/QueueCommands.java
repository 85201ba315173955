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
    private final StandingCredit credit;
    private final RecordCache.View records;
    private final Activity activity;

    /** @param activity is updated for each applied command */
    QueueCommands(
            QueuePartition partition,
            Dispatcher dispatcher,
            LeaderClock clock,
            ReadyWaiters waiters,
            StandingCredit credit,
            RecordCache.View records,
            Activity activity) {
        this.partition = partition;
        this.dispatcher = dispatcher;
        this.clock = clock;
        this.waiters = waiters;
        this.credit = credit;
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
        QueueEntry entry = new QueueEntry(partition, dispatcher, credit, requests, now);
        try {
            entry.decide();
            credit.addTo(entry);
        } catch (RuntimeException e) { // members may wait for its operations already
            entry.fail(e);
            throw e;
        }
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
        return credit.awaitsAppends();
    }
}
