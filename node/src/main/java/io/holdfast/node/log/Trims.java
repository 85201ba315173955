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
    private static final Duration DOWNLOAD_WAIT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final AppendValidator appends;
    private final RecordHolders holders;

    Trims(NodeContext node, AppendValidator appends, RecordHolders holders) {
        this.node = node;
        this.appends = appends;
        this.holders = holders;
    }

    /** Completes with the new start offset. While a holder keeps one of the records, it fails with a refusal that callers retry. */
    public CompletableFuture<Long> trim(GroupId partition, long beforeOffset) {
        AppendValidator.checkMayPurge(node.state().image().topicIncludingDeleted(partition.topicId()));
        PartitionReplica replica = appends.leaderReplica(partition);
        replica.commands().checkTrim(beforeOffset); // first, because holders know only the records that are applied
        return replica.log().isOffloaded(beforeOffset - 1)
                ? downloadLastRecord(replica, beforeOffset).thenCompose(ok -> trimUnlessHeld(replica, beforeOffset))
                : trimUnlessHeld(replica, beforeOffset);
    }

    /** A trim notes the offsets without records at its end, if it can see them. It never fails: missing objects must be trimmed too. */
    private CompletableFuture<?> downloadLastRecord(PartitionReplica replica, long beforeOffset) {
        return TierWaits.ask(
                        System.nanoTime() + DOWNLOAD_WAIT.toNanos(),
                        node.executor(),
                        () -> replica.log().recordsEnd(beforeOffset))
                .exceptionally(unreadable -> beforeOffset);
    }

    private CompletableFuture<Long> trimUnlessHeld(PartitionReplica replica, long beforeOffset) {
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
