package io.holdfast.protocols.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.OversizedRecords;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.request.Headers;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PullTest {
    @Test
    void shouldFilterByATagThatFillsTheProperties() {
        String tag = "a".repeat(32_000);

        assertThat(MessageFilter.parse("TAG", tag).condition())
                .accepts(Map.of("TAGS", tag))
                .rejects(Map.of("TAGS", "a"));
    }

    @Test
    void shouldContinueAtTheFirstMessageThatDoesNotFit() {
        Pull.Page page = page(
                MessageFilter.parse("TAG", " a||b "),
                20,
                tagged(10, "a"),
                tagged(11, "c"),
                tagged(14, "b"),
                tagged(17, "a"));

        assertThat(page.messages())
                .extracting(message -> message.properties().get("TAGS"))
                .containsExactly("a", "b");
        assertAnswer(page.response(), Response.SUCCESS, 17);
    }

    @Test
    void shouldMoveOverGapsAndMessagesThatDoNotMatch() {
        assertAnswer(page(MessageFilter.ALL, 500).response(), Pull.NO_MATCH, 500);
        assertAnswer(
                page(MessageFilter.parse("SQL92", "TAGS > 9"), 11, tagged(10, "8"))
                        .response(),
                Pull.NO_MATCH,
                11);
        assertAnswer(
                page(MessageFilter.parse("SQL92", "TAGS > 9"), 11, tagged(10, "10"))
                        .response(),
                Response.SUCCESS,
                11);
        assertAnswer(page(MessageFilter.ALL, 10).response(), Pull.NOT_FOUND, 10);
    }

    @Test
    void shouldMoveAnOffsetOutsideTheLogToTheNearestBound() {
        assertAnswer(pull(MessageFilter.ALL).failed(outOfRange("30", "40")), Pull.OFFSET_MOVED, 30);
        assertAnswer(pull(MessageFilter.ALL).failed(outOfRange("0", "4")), Pull.OFFSET_MOVED, 4);
    }

    @Test
    void shouldStopAtAWantedBodyThatNoFrameCanCarry() {
        assertAnswer(
                page(MessageFilter.ALL, 13, tagged(10, "a"), oversized(11), tagged(12, "a"))
                        .response(),
                Response.SUCCESS,
                11);
        assertThatThrownBy(() -> page(MessageFilter.ALL, 11, oversized(10)))
                .matches(failure -> pull(MessageFilter.ALL).failed(failure).code() == Response.MESSAGE_ILLEGAL)
                .hasMessageContaining("offset 10 of partition 0 of topic 't'");
        assertAnswer(page(MessageFilter.parse("TAG", "b"), 11, oversized(10)).response(), Pull.NO_MATCH, 11);
    }

    @Test
    void shouldTestSubstrings() {
        Map.of(
                        "a CONTAINS 'b%'",
                        true,
                        "a NOT CONTAINS 'b'",
                        false,
                        "a startswith 'ab'",
                        true,
                        "a ENDSWITH 'ab'",
                        false,
                        "b NOT ENDSWITH 'x'",
                        false)
                .forEach((sql, matches) -> assertThat(
                                MessageFilter.parse("SQL92", sql).condition().test(Map.of("a", "ab%c")))
                        .as(sql)
                        .isEqualTo(matches));
    }

    @Test
    void shouldCompareAsRocketMqDoes() {
        Map<String, String> properties = Map.of(
                "price",
                "10.50",
                "n",
                "9",
                "big",
                "3000000000",
                "like",
                "x",
                "escape",
                "y",
                "JMSType",
                "z",
                "on",
                "true");

        assertThat(List.of(
                        "price > 3.0",
                        "price > n",
                        "n > 3.5",
                        "big > 2147483648",
                        "n = 9 OR price > 3",
                        "like = 'x' AND escape IN ('y')",
                        "JMSType = 'z' AND JMSPriority IS NULL",
                        "on = TRUE",
                        "like LIKE '_'"))
                .allMatch(sql -> MessageFilter.parse("SQL92", sql).condition().test(properties));
        assertThat(List.of(
                        "price > 3",
                        "NOT (price > 3)",
                        "price > 3 OR n = 9",
                        "big > 3",
                        "like <> 3",
                        "like < escape",
                        "on"))
                .noneMatch(sql -> MessageFilter.parse("SQL92", sql).condition().test(properties));
    }

    @Test
    void shouldNotWaitTwiceForATimer() {
        for (Map<String, String> sent : List.of(
                Map.of("TIMER_DELAY_SEC", "9"),
                Map.of("TIMER_DELAY_MS", "9000"),
                Map.of("TIMER_DELAY_SEC", "60", "DELAY", "1"))) {
            RocketMqMessage message = new RocketMqMessage(0, 0, 0, sent, ByteString.EMPTY);
            long dueMs = DueTimes.of(message, 0);
            Record waited =
                    message.toRecord().setDeliverAt(Headers.timestamp(dueMs)).build();

            RocketMqMessage received = RocketMqMessage.of(RecordConversion.toApi(RecordConversion.toLog(waited, 0)));
            received.properties().remove(DueTimes.LEVEL);

            assertThat(dueMs).isPositive();
            assertThat(DueTimes.of(received, dueMs)).as("%s", sent).isEqualTo(dueMs);
        }
    }

    @Test
    void shouldRefuseInvalidFilters() {
        Map.of("SQL92", "a >", "XPATH", "a", "TAG", "a".repeat(MessageFilter.CHARACTERS_MAX + 1))
                .forEach((type, text) -> assertThatThrownBy(() -> MessageFilter.parse(type, text))
                        .matches(failure -> RocketMqError.response(failure).code() == 23));
    }

    @Test
    void shouldRaiseTheDelayOfRetriesUntilTheLast() {
        assertThat(Retries.level(0, 16, 0)).isEqualTo(3);
        assertThat(Retries.level(15, 16, 0)).isEqualTo(18);
        assertThat(Retries.level(15, 16, 1)).isEqualTo(1);
        assertThat(Retries.level(16, 16, 1)).isZero();
        assertThat(Retries.level(0, 16, -1)).isZero();
    }

    private static Refusal outOfRange(String start, String end) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                "",
                Map.of("log_start_offset", start, "high_watermark", end));
    }

    private static Pull pull(MessageFilter filter) {
        return new Pull("t", false, 10, 2, Pull.BYTES_MAX, 0, filter);
    }

    private static Pull.Page page(MessageFilter filter, long next, StoredRecord... records) {
        return pull(filter)
                .page(
                        ReadResponse.newBuilder()
                                .addAllRecords(List.of(records))
                                .setNextOffset(next)
                                .build(),
                        1,
                        new byte[8],
                        new OversizedRecords());
    }

    private static StoredRecord oversized(long offset) {
        StoredRecord.Builder large = tagged(offset, "a").toBuilder();
        large.getRecordBuilder().setValue(UnsafeByteOperations.unsafeWrap(new byte[Pull.BODY_BYTES_MAX + 1]));
        return large.build();
    }

    private static StoredRecord tagged(long offset, String tag) {
        return StoredRecord.newBuilder()
                .setOffset(offset)
                .setRecord(new RocketMqMessage(0, 0, 0, Map.of("TAGS", tag), ByteString.EMPTY).toRecord())
                .build();
    }

    private static void assertAnswer(Response response, int code, long next) {
        assertThat(response.code()).isEqualTo(code);
        assertThat(response.fields()).containsEntry("nextBeginOffset", Long.toString(next));
    }
}
