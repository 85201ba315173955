package io.holdfast.node.queue.letters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.holdfast.v1.DeadLetterCounts;
import io.holdfast.v1.DeadLetterReason;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReasonCountsTest {
    private static StoredDeadLetter letter(String reason) {
        return new StoredDeadLetter(StoredRecord.newBuilder()
                .setRecord(Record.newBuilder()
                        .addHeaders(Header.newBuilder()
                                .setName("holdfast-dlq-reason")
                                .setValue(ByteString.copyFromUtf8(reason))))
                .build());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "order 17 is late|order <n> is late",
                "after 1.5s, 2,000 tries|after <n>s, <n> tries",
                "costs 1234567.89|costs <n>",
                "no route to 10.0.0.7:5432|no route to <n>:<n>",
                "user 123e4567-e89b-12d3-a456-426614174000|user <n>",
                "Order@1b6d3586 at 0xFF|Order@<n> at <n>",
                "a decade of facades|a decade of facades",
                "one\ttwo|one two",
            })
    void shouldReplaceNumbers(String reason, String pattern) {
        assertThat(ReasonCounts.pattern(reason)).isEqualTo(pattern);
        assertThat(ReasonCounts.pattern(pattern)).isEqualTo(pattern);
    }

    @Test
    void shouldKeepTheNumbersOfAReasonThatNeverDiffers() {
        ReasonCounts first = new ReasonCounts(DeadLetterCounts.getDefaultInstance());
        Stream.of("HTTP 503", "order 1", "HTTP 503").forEach(reason -> first.add(letter(reason)));
        ReasonCounts second = new ReasonCounts(first.toApi().build());
        Stream.of("order 22", "order 1").forEach(reason -> second.add(letter(reason)));

        assertThat(second.toApi().getReasonsList())
                .extracting(DeadLetterReason::getReason, DeadLetterReason::getLetters)
                .containsExactly(tuple("order <n>", 3L), tuple("HTTP 503", 2L));
    }

    @Test
    void shouldTellTheEarliestAndTheLatestTime() {
        ReasonCounts counts = new ReasonCounts(DeadLetterCounts.getDefaultInstance());
        for (int second : List.of(5, 9, 1, 4)) {
            counts.add(new StoredDeadLetter(StoredRecord.newBuilder()
                    .setAppendTime(Timestamps.fromSeconds(second))
                    .build()));
        }

        assertThat(counts.toApi().getReasons(0).getFirst().getSeconds()).isEqualTo(1);
        assertThat(counts.toApi().getReasons(0).getLast().getSeconds()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 190})
    void shouldCountEachLetterInLimitedSpace(int padding) {
        DeadLetterCounts counts = DeadLetterCounts.getDefaultInstance();
        for (int page = 0; page < 5; page++) {
            ReasonCounts more = new ReasonCounts(counts);
            for (int i = 0; i < 1_000; i++) {
                more.add(letter(Character.toString(0x4e00 + page * 1_000 + i) + "語".repeat(padding)));
            }
            counts = more.toApi().build();
        }

        assertThat(counts.getReasonsCount()).isBetween(100, ReasonCounts.ROWS_MAX);
        assertThat(counts.getSerializedSize()).isLessThanOrEqualTo(512 << 10);
        assertThat(counts.getReasonsCount() + counts.getOtherLetters()).isEqualTo(5_000);
    }
}
