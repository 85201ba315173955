package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DescribeClusterResponse;
import io.holdfast.v1.DescribeQueueGroupResponse;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PurgeQueueGroupRequest;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.UpdateTopicRequest;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link MessageJson} and {@link RequestJson}. */
class JsonTest {
    private static <Q extends Message> Q parse(Q type, String json) {
        return RequestJson.ofBody(type.getDescriptorForType(), "*", json.getBytes(UTF_8))
                .build(type, typed());
    }

    private static ReadableValues typed() {
        return new ReadableValues("", Instant.parse("2026-12-26T12:00:00Z"));
    }

    private static Record record(String json) {
        return parse(PublishRequest.getDefaultInstance(), "{\"records\":[" + json + "]}")
                .getRecords(0);
    }

    /** So clients can send back what they have received. */
    @ParameterizedTest
    @EnumSource
    void shouldReadWhatItWrites(RecordFormat format) {
        for (long seed = 0; seed < 300; seed++) {
            RandomMessage random = new RandomMessage(seed);
            for (Message type : List.of(
                    PublishRequest.getDefaultInstance(),
                    PurgeQueueGroupRequest.getDefaultInstance(),
                    UpdateTopicRequest.getDefaultInstance(),
                    DescribeClusterResponse.getDefaultInstance(),
                    DescribeQueueGroupResponse.getDefaultInstance(),
                    PollResponse.getDefaultInstance())) {
                Message message = random.fill(type);
                String json = new String(new MessageJson(format).bytes(message), UTF_8);
                assertThat(json).doesNotContain("\n", "\r");
                assertThat(parse(type, json)).as("seed %d: %s", seed, json).isEqualTo(message);
            }
        }
    }

    @Test
    void shouldShowRecordsAsPeopleWroteThem() {
        Record record = Record.newBuilder()
                .setKey(ByteString.copyFrom(new byte[] {-1}))
                .setValue(ByteString.copyFromUtf8("{\"id\":\n7.10}"))
                .build();
        String start = "{\"keyBase64\":\"/w==\",";
        String end = ",\"headers\":[],\"messageId\":\"\",\"subject\":\"\",\"replyTo\":\"\"}";
        assertThat(new String(new MessageJson(RecordFormat.TEXT).bytes(record), UTF_8))
                .isEqualTo(start + "\"value\":\"{\\\"id\\\":\\n7.10}\"" + end);
        assertThat(new String(new MessageJson(RecordFormat.JSON).bytes(record), UTF_8))
                .isEqualTo(start + "\"value\":{\"id\": 7.10}" + end);
        assertThat(new String(new MessageJson(RecordFormat.BASE64).bytes(record), UTF_8))
                .isEqualTo(start + "\"valueBase64\":\"eyJpZCI6CjcuMTB9\"" + end);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"hello\"  | hello",
                "\"\"       | ``",
                "{\"id\": 7.10, \"big\": 12345678901234567890} | {\"id\":7.10,\"big\":12345678901234567890}",
                "[1, true]  | [1,true]",
                "1.0        | 1.0",
                "true       | true"
            })
    void shouldStoreTextAndJson(String sent, String stored) {
        assertThat(record("{\"value\":" + sent + "}").getValue().toStringUtf8()).isEqualTo(stored);
    }

    @Test
    void shouldDistinguishAbsentFromEmpty() {
        assertThat(record("{\"value\":null}").hasValue()).isFalse();
        assertThat(record("{\"valueBase64\":\"\"}").hasValue()).isTrue();
        assertThat(record("{\"headers\":[{\"name\":\"a\",\"value\":\"b\"}]}")
                        .getHeaders(0)
                        .getValue()
                        .toStringUtf8())
                .isEqualTo("b");
    }

    @Test
    void shouldReadValuesAsPeopleTypeThem() {
        CreateTopicRequest type = CreateTopicRequest.getDefaultInstance();
        assertThat(parse(type, """
                {"config": {"retainFor": "7 days", "retainBytes": "10MB", "settled": "Work-Queue", "rejectWhenFull": "True"}}""")).isEqualTo(parse(type, """
                {"config": {"retainFor": "604800s", "retainBytes": 1e7, "settled": "WORK_QUEUE", "rejectWhenFull": true}}"""));
        assertThat(record("{\"delay\":\"1h30m\"}")).isEqualTo(record("{\"deliverAt\":\"2026-12-26 13:30\"}"));
        ReadRequest read = ReadRequest.getDefaultInstance();
        assertThat(parse(read, "{\"start\":\"12h\"}")).isEqualTo(parse(read, "{\"start\":\"2026-12-26\"}"));
        assertThatThrownBy(() -> parse(type, "{\"config\":{\"retainFor\":\"6M\"}}"))
                .hasMessageContaining("correct retainFor: '6M' is ambiguous");
        assertThatThrownBy(() -> parse(type, "{\"config\":{\"retainFor\":\"1s\",\"retain_for\":\"2s\"}}"))
                .hasMessageContaining("either retainFor or retain_for");
        assertThatThrownBy(() -> record("{\"deliverAt\":\"2026-02-30T00:00:00Z\"}"))
                .hasMessageContaining("correct deliverAt");
    }

    @Test
    void shouldUseTheZoneOfTheRequestAndSaySo() {
        ReadableValues berlin = new ReadableValues("Europe/Berlin", Instant.EPOCH);
        RequestJson request = RequestJson.empty(ReadRequest.getDescriptor());
        request.set("start", List.of("1970-01-01 02:00"));

        ReadRequest read = request.build(ReadRequest.getDefaultInstance(), berlin);

        assertThat(read.getStart().getTime().getSeconds()).isEqualTo(3600);
        assertThat(berlin.withZone(Answer.text(200, "")).headers()).containsEntry("Time-Zone", "Europe/Berlin");
    }

    @Test
    void shouldAcceptShortNames() {
        SettleRequest settle = parse(
                SettleRequest.getDefaultInstance(),
                "{\"settlements\":[{\"outcome\":\"ACCEPT\"},{\"outcome\":\"OUTCOME_RETRY\"}]}");
        assertThat(settle.getSettlements(0).getOutcome()).isEqualTo(Outcome.OUTCOME_ACCEPT);
        assertThat(settle.getSettlements(1).getOutcome()).isEqualTo(Outcome.OUTCOME_RETRY);
        ReadRequest read = ReadRequest.getDefaultInstance();
        assertThat(parse(read, "{\"start\":\"earliest\"}").getStart().getEarliest())
                .isTrue();
        assertThat(parse(read, "{\"start\":\"@12\"}").getStart().getOffset()).isEqualTo(12);
        assertThat(parse(read, "{\"start\":\"2026-01-31T12:00:00Z\"}")
                        .getStart()
                        .getTime())
                .isEqualTo(Timestamps.fromSeconds(1769860800));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "7",
                "{",
                "{} {}",
                "{\"name\":\"a\",\"name\":\"b\"}",
                "{\"nme\":\"a\"}",
                "{\"name\":{}}",
                "{\"config\":[]}",
                "{\"config\":{\"partitions\":-1}}",
                "{\"config\":{\"partitions\":\"many\"}}",
                "{\"config\":{\"retainFor\":\"long\"}}",
                "{\"config\":{\"settled\":\"SOMETIMES\"}}",
                "{\"keys\":{\"hashFirst\":1}}",
                "\u0000"
            })
    void shouldRefuseWhatIsInvalid(String json) {
        if (json.isEmpty()) { // is a request without fields
            assertThat(parse(CreateTopicRequest.getDefaultInstance(), json))
                    .isEqualTo(CreateTopicRequest.getDefaultInstance());
            return;
        }
        assertThatThrownBy(() -> parse(CreateTopicRequest.getDefaultInstance(), json))
                .isInstanceOf(Refusal.class)
                .satisfies(refusal -> assertThat(refusal.getMessage().length()).isLessThan(500));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"value\":\"\\ud800\"}",
                "{\"value\":\"a\",\"valueBase64\":\"YQ==\"}",
                "{\"valueBase64\":\"!\"}",
                "{\"messageIdBase64\":\"YQ==\"}"
            })
    void shouldRefuseInvalidRecords(String json) {
        assertThatThrownBy(() -> record(json)).isInstanceOf(Refusal.class);
    }

    @Test
    void shouldRefuseWhatWouldNeedMuchMemory() {
        String many = "{\"records\":[" + "{},".repeat(200_000) + "{}]}";
        String deep = "{\"records\":" + "[".repeat(100_000);
        for (String json : List.of(many, deep)) {
            assertThatThrownBy(() -> parse(PublishRequest.getDefaultInstance(), json))
                    .isInstanceOf(Refusal.class);
        }
    }

    @Test
    void shouldTakeFieldsFromThePathAndTheQuery() {
        RequestJson request =
                RequestJson.ofBody(ReadRequest.getDescriptor(), "*", "{\"partition\":{\"topicId\":5}}".getBytes(UTF_8));
        request.set("partition.topic", List.of("orders"));
        request.set("partition.partition", List.of("3"));
        request.set("start", List.of("latest"));
        request.set("recordsMax", List.of("7"));
        ReadRequest read = request.build(ReadRequest.getDefaultInstance(), typed());
        assertThat(read.getPartition().getTopic()).isEqualTo("orders");
        assertThat(read.getPartition().getPartition()).isEqualTo(3);
        assertThat(read.getPartition().getTopicId()).isEqualTo(5);
        assertThat(read.getStart().getLatest()).isTrue();
        assertThat(read.getRecordsMax()).isEqualTo(7);

        assertThatThrownBy(() -> request.set("partition.topicId", List.of("6"))).hasMessageContaining("topicId");
        assertThatThrownBy(() -> request.set("partition.name.x", List.of("6"))).isInstanceOf(Refusal.class);
        request.set("bytesMax", List.of("1", "2"));
        assertThatThrownBy(() -> request.build(ReadRequest.getDefaultInstance(), typed()))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void shouldChangeOnlyTheFieldsOfTheBody() {
        RequestJson request = RequestJson.ofBody(
                UpdateTopicRequest.getDescriptor(),
                "config",
                "{\"retain_for\":\"60s\",\"retainBytes\":null}".getBytes(UTF_8));
        request.maskFields();
        UpdateTopicRequest update = request.build(UpdateTopicRequest.getDefaultInstance(), typed());
        assertThat(update.getUpdateMask().getPathsList()).containsExactly("retain_for", "retain_bytes");
        assertThat(update.getConfig().getRetainFor().getSeconds()).isEqualTo(60);
    }
}
