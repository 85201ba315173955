package io.holdfast.consensus.dedup;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The message ids of appends that are in flight at a leader. Together with the ids that the partition already knows, they show which
 * batches may contain duplicates. All other batches are appended whole. Any thread. Not stored: after a crash, clients retry their appends.
 */
public final class ReplicaMessageIds implements ReplicaComponent {
    private final Replica replica;
    private final Map<MessageId, Integer> inFlight = new HashMap<>();

    public ReplicaMessageIds(Replica replica) {
        this.replica = replica;
    }

    /**
     * Registers ids until their append has been answered.
     *
     * @param windowMs how long duplicates of an id are detected
     * @return whether each id occurs only once, is not already in flight and is not known to the partition. If false, the records of the
     *     batch must be stored one by one. A hibernated replica does not check the known ids; the append does so later.
     */
    public boolean enter(List<MessageId> ids, long windowMs, CompletableFuture<?> answered) {
        boolean alone = true;
        synchronized (inFlight) {
            for (MessageId id : ids) {
                alone &= id.isNone() || inFlight.merge(id, 1, Integer::sum) == 1;
            }
        }
        answered.whenComplete((ok, failure) -> leave(ids));
        // The ids are registered now, so any later append with the same id finds them. Ids of earlier appends are
        // either known to the partition or still registered.
        try {
            return alone
                    && !replica.ask(
                            DedupTable.TYPE,
                            table -> table.knowsAny(ids, replica.nowMs(), windowMs),
                            hibernated -> false);
        } catch (Refusal cannotTell) {
            return false; // the append will fail with the reason
        }
    }

    /** Whether the partition has stored a record with one of the ids within the window. */
    public boolean knowsAny(List<MessageId> ids, long windowMs) {
        return replica.ask(DedupTable.TYPE, table -> table.knowsAny(ids, replica.nowMs(), windowMs));
    }

    private void leave(List<MessageId> ids) {
        synchronized (inFlight) {
            for (MessageId id : ids) {
                inFlight.computeIfPresent(id, (same, times) -> times == 1 ? null : times - 1);
            }
        }
    }
}
