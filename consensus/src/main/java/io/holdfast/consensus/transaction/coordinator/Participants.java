package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.internal.v1.Participant;
import io.holdfast.internal.v1.TransactionEnd;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** The partitions and group shards of the cluster, as a coordinator reaches them. Any thread. */
public interface Participants {
    /**
     * Tries once to apply an end at the leaders of participants.
     *
     * @return always completes within a few seconds, with the participants that have applied the end or no longer exist
     */
    CompletableFuture<? extends Collection<Participant>> end(TransactionEnd end, Collection<Participant> participants);
}
