package io.holdfast.consensus.ratis;

import io.holdfast.consensus.raft.GroupId;

/** The same for a partition, whose log is in the journal. */
class RepeatedJournalAppendTest extends RepeatedAppendTest {
    @Override
    GroupId group() {
        return GroupId.ofPartition(1, 0);
    }
}
