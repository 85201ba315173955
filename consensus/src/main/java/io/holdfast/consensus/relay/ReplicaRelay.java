package io.holdfast.consensus.relay;

import com.google.protobuf.Empty;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.consensus.component.ReplicaLeadership;
import io.holdfast.internal.v1.RelayedCommand;
import io.holdfast.storage.log.OffsetRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The records of a replica that its leader relays to the AMQP queues of their subjects, because their publishers do not. Any thread. */
public final class ReplicaRelay extends ReplicaLeadership implements ReplicaComponent {
    private volatile Supplier<Scope> scope = () -> Scope.NONE;
    private volatile boolean isBlocked;

    /** Guarded by this object. */
    private long restoresBegun;

    private final AtomicLong restoresEnded = new AtomicLong();

    /** Which new batches are relayed. */
    public enum Scope {
        /** The feature level does not allow it. */
        NONE,
        /** Those of the outboxes of MQTT sessions. */
        OUTBOXES,
        /** Also those that clients write to the topic, which lists subjects. */
        ALL
    }

    public ReplicaRelay(Replica replica) {
        super(replica);
    }

    /** @param current is asked for each batch */
    public void setScope(Supplier<Scope> current) {
        scope = current;
    }

    /** @param isRouted whether the batch has reached the subscribers of its subjects in another way */
    public boolean wants(long producerId, boolean isRouted) {
        return producerId >= ProducerIdSpace.OUTBOXES_FROM
                ? scope.get() != Scope.NONE
                : !isRouted && scope.get() == Scope.ALL;
    }

    /** The first offset that retention and compaction must keep; {@link Long#MAX_VALUE} if there is none. */
    public long needed() {
        return replica().number(RelayTable.TYPE, RelayTable::first);
    }

    /** The offset after the last unfinished record, which can lie behind an open transaction; 0 if there is none. */
    public long end() {
        return replica().ask(RelayTable.TYPE, RelayTable::end);
    }

    /** The first unfinished ranges from an offset on. */
    public List<OffsetRange> unfinished(long from, int rangesMax) {
        return replica().ask(RelayTable.TYPE, table -> table.from(from, rangesMax));
    }

    /** Changes with each {@link #restore}, whose ranges can lie before the offset that a relay has reached. */
    public long generation() {
        return restoresEnded.get();
    }

    /**
     * Proposes to forget the records before an offset. Repeat it until {@link #needed} shows that.
     *
     * @param generation in which the caller has begun to read the ranges. Nothing happens during or after a later restore
     */
    public synchronized void finish(long beforeOffset, long generation) {
        if (generation != restoresBegun) {
            return;
        }
        replica()
                .proposeQuietly(
                        RelayTable.TYPE,
                        RelayedCommand.newBuilder()
                                .setBeforeOffset(beforeOffset)
                                .build());
    }

    /** Adds unfinished ranges from a backup: the first offset of each and the offset after it, in turn. The replica must be open. */
    public synchronized CompletableFuture<?> restore(List<Long> bounds) {
        CompletableFuture<?> applied = replica()
                .propose(
                        RelayTable.TYPE,
                        RelayedCommand.newBuilder().addAllRestoredBounds(bounds).build(),
                        Empty.parser());
        restoresBegun++;
        return applied.whenComplete((reply, failure) -> restoresEnded.incrementAndGet());
    }

    /** Whether the leader waits for a queue that is full or does not answer. */
    public boolean isBlocked() {
        return isBlocked;
    }

    public void setBlocked(boolean blocked) {
        isBlocked = blocked;
    }

    @Override
    public void leadershipLost(Refusal notLeader) {
        isBlocked = false;
    }

    /** Whether records wait for the relay. Other code reports a replica that cannot be read. */
    @Override
    public boolean isActive() {
        try {
            return needed() != Long.MAX_VALUE;
        } catch (Refusal unreadable) {
            return false;
        }
    }
}
