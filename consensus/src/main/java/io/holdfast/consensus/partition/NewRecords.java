package io.holdfast.consensus.partition;

import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.BatchReply;
import io.holdfast.internal.v1.BatchResult;
import io.holdfast.internal.v1.PartitionReply;
import org.jspecify.annotations.Nullable;

/**
 * Reports the records of a replica that live subscribers should get. A replica reports an entry only if it leads in the entry's term when
 * it applies the entry. So at most one replica reports a record, and none does when it replays its log. Restored batches, copies of dead
 * letters and batches with {@code skip_live} are left out. Stores nothing.
 */
public final class NewRecords {
    private final PartitionReplica replica;
    private volatile @Nullable Watcher watcher;

    /** Called on the apply thread, so it must be quick. */
    public interface Watcher {
        boolean watches(long topicId);

        /** Called in the order of the offsets. The records may belong to a transaction that is still open. */
        void appended(PartitionReplica replica, long fromOffset, long untilOffset);

        /** Called for an entry with batches that the leader must relay, whether or not it {@link #watches} the topic. */
        default void appendedForRelay(PartitionReplica replica) {}
    }

    NewRecords(PartitionReplica replica) {
        this.replica = replica;
    }

    /** Replaces the watcher; null for none. Any thread. */
    public void watch(@Nullable Watcher next) {
        watcher = next;
    }

    void applied(long term, AppendCommand append, PartitionReply reply) {
        Watcher told = watcher;
        if (told == null || append.getBatchesCount() == 0 || append.hasBeginOffset()) {
            return;
        }
        ReplicatedGroup group = replica.group();
        // The term is read after the role: terms only rise, so the role is that of the entry's term.
        if (!group.isLeader() || group.term() != term) {
            return;
        }
        for (int i = 0; i < append.getBatchesCount(); i++) {
            if (append.getBatches(i).getRelay()) {
                told.appendedForRelay(replica);
                break;
            }
        }
        if (!told.watches(group.group().topicId())) {
            return;
        }
        for (int i = 0; i < append.getBatchesCount(); i++) {
            BatchHeader batch = append.getBatches(i);
            BatchReply result = reply.getBatches(i);
            if (result.getResult() == BatchResult.BATCH_RESULT_APPENDED
                    && !batch.getSkipLive()
                    && !batch.hasRedriven()) {
                long first = result.getFirstOffset();
                told.appended(replica, first, first + batch.getRecordCount() - result.getAlreadyStored());
            }
        }
    }
}
