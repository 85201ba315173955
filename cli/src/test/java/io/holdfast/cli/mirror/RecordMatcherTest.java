package io.holdfast.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.mirror.RecordCursor.Placed;
import io.holdfast.record.LogRecord;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordMatcherTest {
    private final RecordFindings findings = new RecordFindings(10);

    @Test
    void shouldLeaveKeysBeyondItsLimitToAnotherPass() {
        RecordMatcher matcher = new RecordMatcher(findings, Duration.ofDays(1), 2);
        for (int offset = 0; offset < 4; offset++) {
            matcher.compare(record(offset, offset), null);
        }
        matcher.compare(record(4, 0), record(4, 0));
        assertThat(matcher.firstOpen()).as("after an interruption").isEqualTo(1);

        matcher.finish();

        assertThat(findings.lines()).containsExactly("the target lacks records, at offsets 1");
        assertThat(matcher.firstOpen()).isEqualTo(2);
    }

    @Test
    void shouldAcceptWhatARecordAfterTheCommonOnesHasReplaced() {
        RecordMatcher matcher = new RecordMatcher(findings, Duration.ofDays(1), 2);

        matcher.compare(null, record(0, 7));
        matcher.compare(
                new Placed(1, 0, new LogRecord(1, new byte[] {8}, null, List.of())), null); // an expired tombstone
        matcher.passLater(record(2, 7), null);
        matcher.finish();

        assertThat(findings.lines()).isEmpty();
    }

    @Test
    void shouldKeepALimitedNumberOfRanges() {
        for (int offset = 0; offset < 1_000; offset += 2) {
            findings.add(RecordFindings.Kind.VALUE, offset);
        }

        assertThat(findings.lines()).containsExactly("the target has other values, at offsets 0, 2, 4, 6, 8 and more");
        assertThat(findings.takeOffsets().asRanges()).hasSize(10).last().matches(range -> range.contains(998L));
    }

    private static Placed record(long offset, int key) {
        return new Placed(offset, 0, new LogRecord(1, new byte[] {(byte) key}, new byte[1], List.of()));
    }
}
