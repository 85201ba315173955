package io.holdfast.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.copy.BatchQueueTest;
import io.holdfast.cli.copy.Fingerprint;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SourceCheckTest {
    private static final Duration DAY = Duration.ofDays(1);

    /** The mirror ends with a very old record at offset 9. */
    private static SourceCheck check(Duration keepTombstones, Long... skipped) {
        return check(keepTombstones, keepTombstones != null, skipped);
    }

    private static SourceCheck check(Duration keepTombstones, boolean deletesInside, Long... skipped) {
        return new SourceCheck(
                new MirroredTopic.Partition(
                        "", 0, 100, 100, 100, List.of(skipped), List.of(), 0, 0, "", 0, new byte[0], 100, 0),
                keepTombstones,
                deletesInside,
                Fingerprint.in(chunk(9L).batches(), 9));
    }

    private static MirrorSource.Chunk chunk(Long... offsets) {
        return new MirrorSource.Chunk(
                TopicPartition.of("t", 0),
                9,
                List.of(BatchQueueTest.batch(1, List.of(offsets))),
                offsets[offsets.length - 1] + 1,
                "");
    }

    @Test
    void shouldAcceptAMissingRecordOnlyFromCompactionOrAStream() {
        assertThat(check(null, true).refusal(chunk(10L), 10)).isNull();
        assertThat(check(null, true, 8L, 50L).refusal(chunk(50L), 10)).contains("no record at offset 9");
        assertThat(check(null).refusal(chunk(10L), 10)).contains("no record at offset 9");
        assertThat(check(DAY).refusal(chunk(10L), 10)).isNull();
        assertThat(check(DAY, 8L, 50L).refusal(chunk(50L), 10)).contains("no record at offset 9");
    }

    @Test
    void shouldStopAtAGapThatCanHaveHadATombstone() {
        assertThat(check(DAY).refusal(chunk(9L, 10L, 11L), 10)).isNull();
        assertThat(check(DAY).refusal(chunk(9L, 11L), 10)).contains("tombstones");
        SourceCheck recent = check(DAY);
        recent.completeAt(System.currentTimeMillis());
        assertThat(recent.refusal(chunk(9L, 11L), 10)).isNull();
    }

    @Test
    void shouldVerifyAgainWhenTheSourceSkipsAhead() {
        SourceCheck check = check(null);
        assertThat(check.refusal(chunk(9L), 10)).isNull();
        assertThat(check.refusal(chunk(1_000_000_005L), 10)).isEmpty();
    }
}
