package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryShare;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;

class UnappliedEntriesTest {
    private final MemoryShare share = MemoryShare.of(1);
    private final AtomicLong committed = new AtomicLong();
    private final UnappliedEntries one = new UnappliedEntries(share, committed);
    private final UnappliedEntries other = new UnappliedEntries(share, committed);

    private static boolean receives(UnappliedEntries group, long index, long leaderCommit) {
        LogEntryProto entry = LogEntryProto.newBuilder().setIndex(index).build();
        boolean isAdmitted = group.admits(AppendEntriesRequestProto.newBuilder()
                .addEntries(entry)
                .setLeaderCommit(leaderCommit)
                .build());
        if (isAdmitted) {
            group.add(entry);
        }
        return isAdmitted;
    }

    @Test
    void shouldRefuseCommittedEntriesUntilOthersAreApplied() {
        assertThat(receives(one, 1, 9)).isTrue();
        assertThat(receives(other, 1, 9)).isFalse();

        one.removeUpTo(1);
        assertThat(receives(other, 1, 9)).isTrue();
    }

    /** Two nodes could otherwise wait for each other. */
    @Test
    void shouldNeitherRefuseUncommittedEntriesNorWaitForThem() {
        assertThat(receives(one, 1, 0)).isTrue();
        assertThat(receives(other, 1, 9)).isTrue();
        assertThat(receives(one, 2, 0)).isTrue();

        one.removeFrom(1);
        other.close();
        receives(other, 2, 9);
        assertThat(share.used()).isZero();
        assertThat(committed).hasValue(0);
    }
}
