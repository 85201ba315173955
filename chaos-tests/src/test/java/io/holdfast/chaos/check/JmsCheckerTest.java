package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JmsCheckerTest {
    /** 1 to 4 are committed, 5 and 6 in doubt, and 7 is rolled back. */
    @ParameterizedTest
    @CsvSource({
        "1 2 3 4,",
        "5 6 1 2 3 4,",
        "1 2, lost",
        "1 2 3, partial",
        "1 2 3 4 5, partial",
        "1 2 3 4 4, duplicated",
        "1 2 3 4 7, aborted",
        "1 2 3 4 8, unexpected",
        "3 4 1 2, reordered"
    })
    void shouldJudgeWhatWasRelayed(String relayed, String anomaly) {
        Told told = new Told()
                .done(0, "jms-send", list("g", list(1, 2)))
                .done(0, "jms-send", list("g", list(3, 4)))
                .invoke(1, "jms-send", list("g", list(5, 6)))
                .info(1, "jms-send", list("g", list(5, 6)))
                .invoke(2, "jms-send", list("g", list(7)))
                .fail(2, "jms-send", list("g", list(7)))
                .done(
                        3,
                        "jms-relayed",
                        list(Stream.of(relayed.split(" ")).map(Long::valueOf).toList(), list()));

        assertThat(told.anomalies(new JmsChecker())).isEqualTo(anomaly == null ? Set.of() : Set.of(anomaly));
    }

    @Test
    void shouldReportDeadLetters() {
        assertThat(new Told().done(0, "jms-relayed", list(list(), list(1))).anomalies(new JmsChecker()))
                .containsExactly("dead");
    }

    @Test
    void shouldNeedAFinalRead() {
        assertThat(new Told().done(0, "jms-send", list("g", list(1))).anomalies(new JmsChecker()))
                .containsExactly("unread");
    }
}
