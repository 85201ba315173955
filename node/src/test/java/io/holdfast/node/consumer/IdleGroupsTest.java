package io.holdfast.node.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.consumer.UnusedGroup;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IdleGroupsTest {
    private static final UnusedGroup WITH_OFFSETS = new UnusedGroup("a", 0, 1, Set.of(1L), Set.of(1L));
    private static final UnusedGroup BARE = new UnusedGroup("b", 0, 1, Set.of(), Set.of());

    private static List<UnusedGroup> expired(IdleGroups idle, boolean isCrowded, int day, UnusedGroup... unused) {
        return idle.expired(
                List.of(unused),
                group -> !group.committedTopicIds().isEmpty(),
                isCrowded,
                Duration.ofDays(day).toNanos());
    }

    @Test
    void shouldExpireByDefaultOnlyGroupsWithoutOffsetsInACrowdedShard() {
        IdleGroups idle = new IdleGroups(Duration.ZERO);
        assertThat(expired(idle, true, 0, WITH_OFFSETS, BARE)).isEmpty();
        assertThat(expired(idle, true, 6, WITH_OFFSETS, BARE)).containsExactly(BARE);
        assertThat(expired(idle, false, 7, WITH_OFFSETS, BARE)).isEmpty();
        assertThat(expired(idle, true, 3650, WITH_OFFSETS)).isEmpty();
    }

    @Test
    void shouldKeepOffsetsForTheChosenTimeInACrowdedShard() {
        IdleGroups idle = new IdleGroups(Duration.ofDays(30));
        assertThat(expired(idle, true, 0, WITH_OFFSETS)).isEmpty();
        assertThat(expired(idle, true, 29, WITH_OFFSETS)).isEmpty();
        assertThat(expired(idle, true, 30, WITH_OFFSETS)).containsExactly(WITH_OFFSETS);
    }

    @Test
    void shouldCountAgainIfAnotherNodeMayHaveLed() {
        IdleGroups idle = new IdleGroups(Duration.ofDays(2));

        assertThat(expired(idle.in(1), false, 0, BARE)).isEmpty();
        assertThat(expired(idle.in(3), false, 2, BARE)).isEmpty();
        assertThat(expired(idle.in(3), false, 4, BARE)).containsExactly(BARE);
    }

    @Test
    void shouldCountFromTheLastUse() {
        IdleGroups idle = new IdleGroups(Duration.ofDays(2));
        UnusedGroup committedAgain = new UnusedGroup("a", 0, 2, Set.of(1L), Set.of(1L));
        expired(idle, false, 0, WITH_OFFSETS, BARE);
        expired(idle, false, 1, committedAgain);

        assertThat(expired(idle, false, 2, committedAgain, BARE)).isEmpty();
        assertThat(expired(idle, false, 3, committedAgain, BARE)).containsExactly(committedAgain);
    }
}
