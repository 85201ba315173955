package io.holdfast.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForecastTest {
    @ParameterizedTest
    @CsvSource({
        "nothing is left, 0, 0, 5, 0, 0",
        "between two commits, 25, 5, 5.1, 4.9, 0",
        "ahead by chance, 25, 5, 5, 5.0001, 0",
        "catches up, 600, 60, 5, 15, 60",
        "works on a burst, 6000, 1, 100, 200, 60",
        "ends a short burst, 200, 1, 5, 55, 4",
        "settles its young backlog within ten seconds, 200, 4, 5, 23, 0",
        "falls behind, 600, 60, 15, 5,",
        "hangs, 3, 60, 0, 0,",
        "has no members, 3, 1, 1, 0,",
        "gains almost nothing, 1000000, 60, 5, 5.000000001,"
    })
    void shouldPredictWhenAGroupHasCaughtUp(
            String group, long records, long ageSeconds, double produced, double finished, Long seconds) {
        assertThat(Forecast.drain(records, Durations.fromSeconds(ageSeconds), produced, finished)
                        .map(Durations::toSeconds))
                .as(group)
                .isEqualTo(Optional.ofNullable(seconds));
    }
}
