package io.holdfast.consensus.raft;

import io.holdfast.consensus.Refusal;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Says what the replicas of partitions may write to the node's disk. By default, they may write everything. Any thread; no call blocks. */
public interface DiskRoom {
    DiskRoom AMPLE = new DiskRoom() {};

    /** What a leader sends to a follower. */
    enum Entries {
        WITHOUT_RECORDS,
        /** No later entry can be committed until a majority has stored them. */
        WITH_UNCOMMITTED_RECORDS,
        WITH_COMMITTED_RECORDS;

        /** @param firstWithRecords the index of the first entry that adds records */
        public static Entries of(OptionalLong firstWithRecords, long leaderCommit) {
            if (firstWithRecords.isEmpty()) {
                return WITHOUT_RECORDS;
            }
            return firstWithRecords.getAsLong() > leaderCommit ? WITH_UNCOMMITTED_RECORDS : WITH_COMMITTED_RECORDS;
        }
    }

    /** @throws Refusal if the leader on this node must not accept new records */
    default void checkRecords(GroupId group) {}

    /** @throws Refusal if the leader on this node must not even propose commands, other than those that delete records */
    default void checkCommands() {}

    /** Whether the follower on this node stores entries of its leader. If not, it falls behind, as if the entries were lost on the way. */
    default boolean takesEntries(GroupId group, Supplier<Entries> entries) {
        return true;
    }

    /** Whether a copy of a checkpoint may write so many more bytes. */
    default boolean takesCopy(GroupId group, long bytes) {
        return true;
    }

    /** Whether {@link #takesCopy} has refused lately. */
    default boolean hasRefusedCopy(GroupId group) {
        return false;
    }
}
