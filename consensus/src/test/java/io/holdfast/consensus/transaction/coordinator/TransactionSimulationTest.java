package io.holdfast.consensus.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.transaction.coordinator.TransactionSimulation.Bug;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionSimulationTest {
    private static final long[] SEEDS = Seeds.many(30);
    private static final long DURATION_MS = 60_000;

    @Test
    void shouldKeepThePromisesWhileMessagesAreLateLostAndDuplicated() {
        long commits = 0;
        for (long seed : SEEDS) {
            try {
                commits += new TransactionSimulation(seed, Bug.NONE).run(DURATION_MS);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(commits).as("commits of all seeds").isGreaterThan(10L * SEEDS.length);
    }

    @ParameterizedTest
    @CsvSource({
        "END_WITHOUT_EPOCH_CHECK, aborted read|lost write|a fenced instance was not refused",
        "PARTICIPANT_NOT_ENLISTED, hanging transaction in a participant",
        "OFFSETS_BEFORE_DECISION, offset of a transaction that is not committed"
    })
    void shouldCatchAPlantedBug(Bug bug, String violations) {
        for (long seed = 1; seed <= 3; seed++) {
            TransactionSimulation simulation = new TransactionSimulation(seed, bug);
            assertThatThrownBy(() -> simulation.run(DURATION_MS))
                    .as("seed %d", seed)
                    .hasMessageMatching("(" + violations + ") at \\d+ ms");
        }
    }
}
