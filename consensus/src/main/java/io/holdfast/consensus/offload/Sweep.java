package io.holdfast.consensus.offload;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.tier.TierTable;
import io.holdfast.internal.v1.SweptCommand;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.internal.v1.TierHead;
import io.holdfast.storage.tier.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Deletes the garbage of one partition. Only committed commands make garbage, so even a former leader deletes nothing else. For one thread. */
public final class Sweep {
    private static final int OBJECTS_PER_COMMAND = 100;

    /** The earlier rows are gone, belong to objects that this cluster may not delete, or have failed. */
    private long nextNumber;

    /** The first row whose deletion has failed. Its next turn comes after the later garbage. */
    private long failedNumber = Long.MAX_VALUE;

    /**
     * Deletes some objects, and then their rows.
     *
     * @param commit as for an {@link Upload}
     * @param beforeMs only what has become garbage before this time
     * @param mayDelete tests the id of the cluster that has written an object. Its answers must not change
     * @return whether more can be due
     * @throws IOException if a deletion fails. The next run continues after that object
     */
    public boolean run(
            PartitionReplica replica,
            ObjectStore store,
            Consumer<TierCommand> commit,
            long beforeMs,
            Predicate<String> mayDelete)
            throws IOException {
        List<TierTable.Garbage> due = due(replica, beforeMs);
        if (due.isEmpty() && failedNumber < nextNumber) {
            nextNumber = failedNumber;
            failedNumber = Long.MAX_VALUE;
            due = due(replica, beforeMs);
        }
        SweptCommand.Builder swept = SweptCommand.newBuilder();
        long next = nextNumber;
        IOException failure = null;
        for (TierTable.Garbage garbage : due) {
            next = garbage.number() + 1;
            if (mayDelete.test(ObjectNames.writer(garbage.name()))) {
                try {
                    store.delete(garbage.name());
                    swept.addNumbers(garbage.number());
                } catch (IOException e) { // each further call could wait for a store that hangs
                    failedNumber = Math.min(failedNumber, garbage.number());
                    failure = e;
                    break;
                }
            }
        }
        if (swept.getNumbersCount() > 0) {
            commit.accept(TierCommand.newBuilder().setSwept(swept).build());
        }
        nextNumber = next;
        if (failure != null) {
            throw failure;
        }
        return !due.isEmpty();
    }

    private List<TierTable.Garbage> due(PartitionReplica replica, long beforeMs) {
        return replica.tier().garbage(nextNumber, OBJECTS_PER_COMMAND).stream()
                .takeWhile(garbage -> garbage.sinceMs() < beforeMs)
                .toList();
    }

    /** Makes garbage of an intent from before this time. The caller must know that its own upload has ended. */
    public static void endOldIntent(PartitionReplica replica, Consumer<TierCommand> commit, long beforeMs) {
        TierHead head = replica.tier().head();
        if (!head.getIntent().isEmpty() && head.getIntentMs() < beforeMs) {
            commit.accept(TierCommand.newBuilder().setIntent("").build());
        }
    }
}
