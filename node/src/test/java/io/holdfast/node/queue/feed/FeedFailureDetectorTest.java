package io.holdfast.node.queue.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.queue.NonExpiringLeases;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FeedFailureDetectorTest {
    private static final String FEED = new FeedName(2, 1000, 1).member();

    private final Steps steps = new Steps();
    private final ClusterState state = new ClusterState("c", 1);
    private final FeedFailureDetector gone = new FeedFailureDetector(state, steps::nanoTime);

    @Test
    void shouldGiveUpAFeedAtOnceWhenItsProcessHasEnded() {
        state.processes().answered(2, 1000);
        assertThat(gone.isGone(FEED)).isFalse();

        state.processes().ended(2, 1000);

        assertThat(gone.isGone(FEED)).isTrue();
        assertThat(gone.isGone(new FeedName(2, 2000, 1).member()))
                .as("of the next process, which has not answered yet")
                .isFalse();
    }

    @Test
    void shouldServeAProcessThatAnswersAfterItsPortHasRefusedConnections() {
        state.processes().answered(2, 1000);
        state.processes().ended(2, 1000);

        state.processes().answered(2, 1000);

        assertThat(gone.isGone(FEED)).isFalse();
    }

    @Test
    void shouldGiveUpTheFeedsOfEarlierProcesses() {
        long own = state.processes().own();

        state.processes().answered(2, 2000);

        assertThat(gone.isGone(FEED)).isTrue();
        assertThat(gone.isGone(new FeedName(1, own - 1, 1).member())).isTrue();
        assertThat(gone.isGone(new FeedName(1, own, 1).member())).isFalse();
    }

    @Test
    void shouldWaitForANodeThatOnlyDoesNotAnswer() {
        state.setDown(2, true);
        assertThat(gone.isGone(FEED)).isFalse();

        run(FeedFailureDetector.SILENCE_MAX.minusSeconds(1));
        assertThat(gone.isGone(FEED)).isFalse();

        run(Duration.ofSeconds(1));
        assertThat(gone.isGone(FEED)).isTrue();
        assertThat(gone.isGone("a worker")).isFalse();
        assertThatThrownBy(() -> gone.called(GroupId.ofPartition(1, 0), new NonExpiringLeases.Holder(1, FEED)))
                .hasMessageContaining("cannot reach");
    }

    @Test
    void shouldNotCountAPauseOfThisNode() {
        state.setDown(2, true);
        assertThat(gone.isGone(FEED)).isFalse();

        steps.pass(Duration.ofHours(1));
        gone.sweep();

        assertThat(gone.isGone(FEED)).isFalse();
    }

    private void run(Duration time) {
        for (long ms = 0; ms < time.toMillis(); ms += 100) {
            steps.pass(Duration.ofMillis(100));
            gone.sweep();
        }
    }
}
