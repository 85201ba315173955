package io.holdfast.consensus.engine.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FollowerTest {
    private static final long LAST = 3;

    @Test
    void shouldGoBackForAMemberThatHasLostConfirmedEntries() {
        Follower follower = new Follower(LAST + 1);
        follower.appended(new Message.Appended(1, LAST, LAST, LAST));

        follower.mismatched(new Message.Mismatch(1, LAST, 1));

        assertThat(follower.next).isEqualTo(2);
        assertThat(follower.flushed).isZero();
        assertThat(follower.isProbing).isTrue();
    }

    /** In an idle group, nothing else tells the leader that the replica is open again. */
    @Test
    void shouldProbeAnAbsentMemberThatHasAllEntries() {
        Follower follower = new Follower(LAST + 1);
        follower.appended(new Message.Appended(1, LAST, LAST, LAST));
        follower.isProbeDue = false;
        follower.retry(LAST, LAST);
        follower.retry(LAST, LAST);
        assertThat(follower.isProbeDue).isFalse();

        follower.isAbsent = true;
        follower.retry(LAST, LAST);

        assertThat(follower.isProbeDue).isTrue();
    }
}
