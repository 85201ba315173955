package io.holdfast.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.workload.Workload.Sample;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void shouldMeasureTheGapBetweenTwoAcknowledgements() {
        assertThat(until(20, LongStream.of(11, 12, 19, 20)).longestGapSeconds()).isEqualTo(7);
    }

    @Test
    void shouldMeasureTheGapFromTheLastAcknowledgementToTheEnd() {
        assertThat(until(20, LongStream.of(10, 11, 12)).longestGapSeconds()).isEqualTo(8);
    }

    @Test
    void shouldTakeTheWholeTimeOfAWorkloadThatGotNothingThrough() {
        assertThat(until(20, LongStream.empty()).longestGapSeconds()).isEqualTo(15);
    }

    @Test
    void shouldFailWithAcknowledgementsOnlyBeforeAndAfterTheFaults() {
        assertThat(until(500, LongStream.concat(LongStream.rangeClosed(10, 60), LongStream.range(407, 500)))
                        .shortfall())
                .contains("got no acknowledgement for 347 s, and the limit is 180 s");
    }

    @Test
    void shouldNeedMoreAcknowledgementsInALongerRun() {
        assertThat(until(60, LongStream.range(10, 40)).shortfall()).isEmpty();
        assertThat(until(60, LongStream.range(10, 39)).shortfall())
                .contains("got only 29 acknowledgements, and needs 30");
        assertThat(until(3605, LongStream.rangeClosed(1, 60).map(minute -> 60 * minute))
                        .shortfall())
                .contains("got only 60 acknowledgements, and needs 300");
    }

    @Test
    void shouldNotCountTheTimeAfterTheEnd() {
        assertThat(until(20, LongStream.of(18, 19, 300)).longestGapSeconds()).isEqualTo(1);
    }

    @Test
    void shouldReportTheLongestGapOfAllWorkloads() {
        Map<String, Progress> progress =
                Map.of("log", until(20, LongStream.of(12, 19)), "queue", until(20, LongStream.of(16, 19)));
        Outcome outcome = new Outcome(
                Scenarios.all().get(0),
                1,
                "none",
                Path.of("none"),
                15,
                List.of(),
                Map.of(),
                progress,
                List.of(),
                List.of(1),
                0);

        assertThat(outcome.longestGapSeconds()).isEqualTo(7);
    }

    /** The run begins in the fifth second. */
    private static Progress until(long end, LongStream seconds) {
        return new Progress(
                seconds.mapToObj(at -> new Sample(at * SECOND - 1, at * SECOND)).toList(), 5 * SECOND, end * SECOND);
    }
}
