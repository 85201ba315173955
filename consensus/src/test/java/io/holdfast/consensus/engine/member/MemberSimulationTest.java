package io.holdfast.consensus.engine.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link World worlds} of one minute, and checks the {@link Invariants} after every step.
 */
class MemberSimulationTest {
    private static final long[] SEEDS = Seeds.many(20);

    @Test
    void shouldKeepItsPromisesWhateverHappens() {
        long steps = 0;
        long entries = 0;
        long leaders = 0;
        long reads = 0;
        long changes = 0;
        long crashes = 0;
        long replacements = 0;
        for (long seed : SEEDS) {
            World world = new World(seed, new Rules(), true);
            world.holdsEntries = seed % 2 == 0;
            try {
                world.run(60_000);
                world.heal();
            } catch (RuntimeException e) {
                throw new AssertionError(
                        "at " + world.now + " ms (replay with -Dholdfast.seed=" + seed + " -Dholdfast.seeds=1): " + e,
                        e);
            }
            steps += world.steps;
            entries += world.invariants.committed();
            leaders += world.invariants.leaders();
            reads += world.readsAnswered;
            changes += world.changes;
            crashes += world.crashes;
            replacements += world.replacements;
        }
        System.out.println(
                SEEDS.length + " worlds: " + steps + " steps, " + entries + " entries, " + leaders + " leaders, "
                        + reads + " reads, " + changes + " changes of members, " + replacements + " deleted replicas, "
                        + crashes + " crashes");
        assertThat(entries).as("entries: with few, nothing is tested").isGreaterThan(100L * SEEDS.length);
        assertThat(reads).isGreaterThan(10L * SEEDS.length);
    }
}
