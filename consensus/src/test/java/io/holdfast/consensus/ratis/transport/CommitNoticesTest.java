package io.holdfast.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.junit.jupiter.api.Test;

class CommitNoticesTest {
    private static final AppendEntriesReplyProto ANSWER =
            AppendEntriesReplyProto.newBuilder().setMatchIndex(7).build();

    private final CommitNotices notices = new CommitNotices();

    @Test
    void shouldTellAFollowerWithReadersOfEachCommitOnce() {
        notices.answered(ANSWER);
        assertThat(notices.isDue(7, 7)).isFalse();
        assertThat(notices.isDue(7, 6)).isTrue();

        notices.sent(7);

        assertThat(notices.isDue(7, 6)).isFalse();
        assertThat(notices.isDue(8, 6)).isTrue();
    }

    @Test
    void shouldLetAFollowerWaitUntilItHasReaders() throws IOException {
        notices.answered(
                AppendEntriesReplyProto.parseFrom(CommitNotices.canWait(ANSWER).toByteArray()));
        assertThat(notices.isDue(7, 6)).isFalse();

        notices.answered(ANSWER);
        assertThat(notices.isDue(7, 6)).isTrue();
    }
}
