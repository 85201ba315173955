package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.deletion.Cause;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Deletes the first records of a partition that this node leads, because a client asks for it. Any thread. */
public final class Trims {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final NodeContext node;
    private final AppendValidator appends;
    private final RecordHolders holders;

    Trims(NodeContext node, AppendValidator appends, RecordHolders holders) {
        this.node = node;
        this.appends = appends;
        this.holders = holders;
    }

    /** Completes with the new start offset. While a holder keeps one of the records, it throws a refusal that callers retry. */
    public CompletableFuture<Long> trim(GroupId partition, long beforeOffset) {
        AppendValidator.checkMayPurge(node.state().image().topicIncludingDeleted(partition.topicId()));
        PartitionReplica replica = appends.leaderReplica(partition);
        replica.commands().checkTrim(beforeOffset); // first, because holders know only the records that are applied
        holders.obstacle(replica, Cause.TRIM, beforeOffset).ifPresent(hold -> {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again later: the records from offset " + hold.offset() + " on are kept for "
                            + hold.holder().text(),
                    PAUSE);
        });
        return replica.commands().trim(beforeOffset);
    }
}
