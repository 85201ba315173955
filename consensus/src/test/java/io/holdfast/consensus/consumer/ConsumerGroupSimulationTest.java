package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import org.junit.jupiter.api.Test;

/**
 * Members, a leader and the messages between them, which are late, lost, doubled and overtaken, at random. Whatever
 * happens no partition is in the hands of two members; when it calms down each is in the hands of one.
 */
class ConsumerGroupSimulationTest {
    private static final int STEPS = 400;

    @Test
    void shouldNeverLetTwoMembersHaveAPartition() {
        long[] seeds = Seeds.many(100);
        long commits = 0;
        for (long seed : seeds) {
            commits += run(seed);
        }
        assertThat(commits)
                .as("commits of owners: if there are few, nothing is tested")
                .isGreaterThan(seeds.length * 3L);
    }

    private static int run(long seed) {
        ConsumerGroupWorld world = new ConsumerGroupWorld(seed);
        try {
            for (int step = 0; step < STEPS; step++) {
                world.step();
            }
            world.calm();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
        return world.commits();
    }
}
