package io.holdfast.node.queue.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.request.RunningTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SilentFeedsTest {
    private static final long SECONDS_MAX = SilentFeeds.QUIET_MAX.toSeconds();

    private final Steps steps = new Steps();
    private final SilentFeeds<String> quiet = new SilentFeeds<>();
    private final RunningTime time = new RunningTime(steps::nanoTime);

    private List<String> afterSeconds(long seconds, String... holders) {
        List<String> found = List.of();
        for (long round = 0; round < 2 * seconds; round++) {
            steps.pass(Duration.ofMillis(500));
            found = quiet.round(Set.of(holders), time.lapMs());
        }
        return found;
    }

    @Test
    void shouldFindOnlyTheHolderThatHasNotCalled() {
        assertThat(afterSeconds(SECONDS_MAX, "a", "b")).isEmpty();

        quiet.called("a");

        assertThat(afterSeconds(1, "a", "b")).containsExactly("b");
    }

    @Test
    void shouldForgetAFeedWithoutLeases() {
        afterSeconds(SECONDS_MAX, "a");

        afterSeconds(1);

        assertThat(quiet.isEmpty()).isTrue();
    }

    @Test
    void shouldNotCountAPauseOfThisNode() {
        afterSeconds(1, "a");

        steps.pass(Duration.ofHours(1));

        assertThat(afterSeconds(1, "a")).isEmpty();
    }
}
