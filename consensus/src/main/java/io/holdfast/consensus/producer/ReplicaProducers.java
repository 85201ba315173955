package io.holdfast.consensus.producer;

import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.internal.v1.EvictProducersCommand;
import io.holdfast.internal.v1.OpenNumberedProducer;
import io.holdfast.internal.v1.ProducerRow;
import io.holdfast.internal.v1.StoredNumber;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The idempotent producers that a partition's replica knows. Any thread. */
public final class ReplicaProducers implements ReplicaComponent {
    /** A shortage of memory leaves a partition at least so many producers. */
    private static final int KEPT_MIN = 100;

    private final Replica replica;

    public ReplicaProducers(Replica replica) {
        this.replica = replica;
    }

    /** Completes with the partition's state of a producer, which includes all batches acknowledged before the call. */
    public CompletableFuture<Optional<ProducerRow>> find(long producerId) {
        return replica.activate()
                .thenCompose(ok -> replica.barrier())
                .thenApply(ok -> replica.ask(ProducerTable.TYPE, table -> Optional.ofNullable(table.row(producerId))));
    }

    /** Like {@link #find}, for all producers by their ids. The rows have only the epoch, the next sequence and the time. */
    public CompletableFuture<Map<Long, ProducerRow>> all() {
        return replica.activate()
                .thenCompose(ok -> replica.barrier())
                .thenApply(ok -> replica.ask(ProducerTable.TYPE, ProducerTable::rows));
    }

    /**
     * The sequence that this replica expects from a producer now; 0 if it does not know the producer in this epoch. Batches that were
     * acknowledged a moment ago may not count yet. An open replica does not wait for the entry that is being applied.
     */
    public long nextSequence(long producerId, int epoch) {
        return replica.isOpen()
                ? replica.number(ProducerTable.TYPE, table -> table.nextSequence(producerId, epoch))
                : replica.ask(ProducerTable.TYPE, table -> table.nextSequence(producerId, epoch));
    }

    /** Whether so many records from a sequence on are all stored, as far as {@link #nextSequence} knows. */
    public boolean hasStored(long producerId, int epoch, long firstSequence, int records) {
        return nextSequence(producerId, epoch) - firstSequence >= records;
    }

    /** Completes with the last stored number of the producer, or -1. Fails unless this replica leads. */
    public CompletableFuture<Long> open(OpenNumberedProducer producer) {
        EvictProducersCommand command =
                EvictProducersCommand.newBuilder().setOpen(producer).build();
        return replica.activate()
                .thenCompose(ok -> replica.propose(ProducerTable.TYPE, command, StoredNumber.parser()))
                .thenApply(StoredNumber::getLast);
    }

    /** Removes producers that were idle for too long, and the longest idle ones above the cap. Does nothing unless this replica leads. */
    public void evict(long idleMs, long namedIdleMs, int cap) {
        if (!replica.isOpen() || !replica.group().isReadyLeader()) {
            return;
        }
        EvictProducersCommand evictable =
                replica.ask(ProducerTable.TYPE, table -> table.evictable(replica.nowMs(), idleMs, namedIdleMs, cap));
        if (evictable.getProducerIdsCount() > 0) {
            replica.proposeQuietly(ProducerTable.TYPE, evictable);
        }
    }

    /** Removes the longest idle eighth of the producers, to free memory. Does nothing unless this replica leads. */
    public void evictSome() {
        long count = replica.isOpen() ? replica.number(ProducerTable.TYPE, ProducerTable::size) : 0;
        if (count > KEPT_MIN) {
            evict(Long.MAX_VALUE, Long.MAX_VALUE, (int) Math.max(KEPT_MIN, count - count / 8));
        }
    }
}
