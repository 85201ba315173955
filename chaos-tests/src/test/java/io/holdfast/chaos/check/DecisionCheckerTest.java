package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.DecisionChecker.DECIDE;
import static io.holdfast.chaos.check.DecisionChecker.SEND;
import static io.holdfast.chaos.check.DecisionChecker.STORED;
import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DecisionCheckerTest {
    /** 1 and 2 are committed, 3 is rolled back, and 4 was not acknowledged. */
    private final Told told = new Told()
            .done(0, SEND, 1)
            .done(0, SEND, 2)
            .done(0, SEND, 3)
            .invoke(0, SEND, 4)
            .info(0, SEND, 4)
            .done(1, DECIDE, list(1, true))
            .done(1, DECIDE, list(2, true))
            .done(1, DECIDE, list(3, false));

    @ParameterizedTest
    @CsvSource({
        "1 2, 0,",
        "2 1, 0,",
        "1, 0, lost",
        "1 2 1, 0, duplicated",
        "1 2 3, 0, uncommitted",
        "1 2 4, 0, uncommitted",
        "1 2 5, 0, uncommitted",
        "1 2, 1, undecided"
    })
    void shouldCompareTheTopicWithTheDatabase(String stored, int undecided, String anomaly) {
        told.done(
                2,
                STORED,
                list(Stream.of(stored.split(" ", -1)).map(Long::valueOf).toList(), undecided));

        assertThat(told.anomalies(new DecisionChecker())).isEqualTo(anomaly == null ? Set.of() : Set.of(anomaly));
    }

    @Test
    void shouldReportARecordThatVanishedWithoutAQuestion() {
        told.done(2, SEND, 5).done(2, STORED, list(list(1, 2), 0));

        assertThat(told.anomalies(new DecisionChecker())).containsExactly("unasked");
    }

    @Test
    void shouldNeedAFinalRead() {
        assertThat(told.anomalies(new DecisionChecker())).containsExactly("no-final-read");
    }
}
