package io.holdfast.consensus.queue;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GrantedRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The policies of queue groups, from the metadata. Any thread. */
public interface QueuePolicies {
    /** The policy of a group; null if this node does not know the group. */
    @Nullable
    QueuePolicy of(long groupId);

    /** The keys of which a group that keeps an order must not get records from a partition yet. */
    HeldKeys heldKeys(long groupId, GroupId partition);

    /** Whether a group wants no records of a partition. */
    default boolean excludes(long groupId, int partition) {
        return false;
    }

    /** Whether failed records take turns with the others: see {@link RetryRound}. Otherwise they always come first. */
    boolean retriesInRounds(long groupId);

    /** Whether the group was deleted. False if this node may only not know it yet. */
    boolean isDeleted(long groupId);

    /** Called at the leader, at most once, for records that have failed too often in a group that consumes a stream. */
    default void gaveUp(long groupId, GrantedRange records) {}

    /** Whether {@link #storeGivenUp} replaces {@link #gaveUp} for a group. */
    default boolean storesGivenUp(long groupId) {
        return false;
    }

    /** Stores reports about records before their group gives them up. Completes with how many of the first ones are stored. */
    default CompletableFuture<Integer> storeGivenUp(long groupId, List<GivenUp> records) {
        return CompletableFuture.completedFuture(records.size());
    }

    /** A record that has failed too often. */
    record GivenUp(long offset, int failures) {}
}
