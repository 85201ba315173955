package io.holdfast.node.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import io.holdfast.v1.TypedValue;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageRecordsTest {
    private static final List<String> NAMES = List.of(
            "",
            "a",
            "ü\"\n",
            "content-type",
            "amqp-priority",
            "holdfast-ttl-ms",
            "holdfast-header.a",
            "holdfast-header-types");

    private static BrokerMessage message(MessageProperties properties, Map<String, TypedValue> headers) {
        return new BrokerMessage("orders", "eu.new", properties, headers, ByteString.copyFromUtf8("body"));
    }

    private static Record stored(BrokerMessage message) {
        return RecordConversion.toApi(MessageRecords.toRecord(message, 0));
    }

    private static Map<String, String> headers(Record record) {
        return record.getHeadersList().stream()
                .collect(Collectors.toMap(
                        Header::getName, header -> header.getValue().toStringUtf8()));
    }

    private static Record.Builder record(String... namesAndValues) {
        Record.Builder record = Record.newBuilder();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            record.addHeadersBuilder()
                    .setName(namesAndValues[i])
                    .setValue(ByteString.copyFromUtf8(namesAndValues[i + 1]));
        }
        return record;
    }

    @Test
    void shouldStoreAMessageAsTheFormatSays() {
        Map<String, TypedValue> headers = new LinkedHashMap<>();
        headers.put("retries", TypedValue.newBuilder().setInt32(2).build());
        headers.put(
                "limits",
                TypedValues.of(List.of(TypedValue.newBuilder().setInt32(30).build(), TypedValues.NULL)));
        headers.put("holdfast-deliver-at-ms", TypedValues.of("1"));
        MessageProperties properties = MessageProperties.NONE
                .with(MessageProperty.CONTENT_TYPE, "text/plain")
                .with(MessageProperty.EXPIRATION, "1500");

        assertThat(headers(stored(message(properties, headers))))
                .isEqualTo(Map.of(
                        "holdfast-exchange", "orders",
                        "holdfast-routing-key", "eu.new",
                        "content-type", "text/plain",
                        "amqp-expiration", "1500",
                        "holdfast-ttl-ms", "1500",
                        "retries", "2",
                        "limits", "[30,null]",
                        "holdfast-header.holdfast-deliver-at-ms", "1",
                        "holdfast-header-types", "IAIVS"));
    }

    @Test
    void shouldBringBackEveryTypeAndName() {
        for (long seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            MessageProperties properties = new MessageProperties.Builder()
                    .set(MessageProperty.CORRELATION_ID, bytes(random))
                    .set(MessageProperty.PRIORITY, "" + random.nextInt(256))
                    .set(MessageProperty.TIMESTAMP, "" + random.nextLong())
                    .build();
            BrokerMessage message = message(properties, table(random, 0));

            assertThat(MessageRecords.toMessage(stored(message), "q"))
                    .as("seed %d", seed)
                    .isEqualTo(message);
        }
    }

    @Test
    void shouldReadARecordWithAnyLetters() {
        for (long seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            Map<String, TypedValue> headers = table(random, 0);
            Record.Builder record = stored(message(MessageProperties.NONE, headers)).toBuilder();
            String letters = random.ints(random.nextInt(12), 0, 19)
                    .mapToObj(i -> "SxXtbsIlBuifdDTVAF?".substring(i, i + 1))
                    .collect(Collectors.joining());
            record.addAllHeaders(record("holdfast-header-types", letters).getHeadersList());

            assertThat(MessageRecords.toMessage(record.build(), "q").headers().keySet())
                    .as("seed %d", seed)
                    .isEqualTo(headers.keySet());
        }
    }

    @Test
    void shouldReadARecordOfAnotherProtocol() {
        Record record = record("type", "a", "type", "b", "amqp-priority", "high", "holdfast-message-id", "m1")
                .setKey(ByteString.copyFromUtf8("k"))
                .build();

        BrokerMessage message = MessageRecords.toMessage(record, "jobs");

        assertThat(message.routingKey()).isEqualTo("jobs");
        assertThat(message.properties()).isEqualTo(MessageProperties.NONE.with(MessageProperty.MESSAGE_ID, "m1"));
        assertThat(message.headers())
                .isEqualTo(Map.of(
                        "type", TypedValues.of("b"),
                        "amqp-priority", TypedValues.of("high"),
                        "holdfast-key", TypedValues.of("k")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "1.5", "soon", "315360000001", "99999999999999999999"})
    void shouldRefuseAnInvalidExpiration(String expiration) {
        BrokerMessage message = message(MessageProperties.NONE.with(MessageProperty.EXPIRATION, expiration), Map.of());

        assertThatThrownBy(() -> MessageRecords.toRecord(message, 0))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("invalid expiration");
    }

    @Test
    void shouldLimitTheDepth() {
        TypedValue deep = TypedValues.NULL;
        for (int i = 0; i < TypedValues.DEPTH_MAX; i++) {
            deep = TypedValues.of(List.of(deep));
        }
        BrokerMessage deepest = message(MessageProperties.NONE, Map.of("a", deep));
        BrokerMessage deeper = deepest.withHeaders(Map.of("a", TypedValues.of(List.of(deep))));

        assertThat(MessageRecords.toMessage(stored(deepest), "q")).isEqualTo(deepest);
        assertThatThrownBy(() -> MessageRecords.toRecord(deeper, 0)).hasMessageContaining("at most 24 deep");
    }

    private static Map<String, TypedValue> table(Random random, int depth) {
        Map<String, TypedValue> table = new LinkedHashMap<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            table.put(NAMES.get(random.nextInt(NAMES.size())), value(random, depth));
        }
        return table;
    }

    private static TypedValue value(Random random, int depth) {
        TypedValue.Builder value = TypedValue.newBuilder();
        switch (random.nextInt(depth < 3 ? 19 : 17)) {
            case 0 -> value.setFlag(random.nextBoolean());
            case 1 -> value.setText(bytes(random));
            case 2 -> value.setText(ByteString.copyFromUtf8(NAMES.get(random.nextInt(NAMES.size()))));
            case 3 -> value.setBinary(bytes(random));
            case 4 -> value.setInt8((byte) random.nextInt());
            case 5 -> value.setUint8(random.nextInt(256));
            case 6 -> value.setInt16((short) random.nextInt());
            case 7 -> value.setUint16(random.nextInt(65_536));
            case 8 -> value.setInt32(random.nextInt());
            case 9 -> value.setUint32(random.nextInt());
            case 10 -> value.setInt64(random.nextLong());
            case 11 -> value.setFloat32(Float.intBitsToFloat(random.nextInt()));
            case 12 -> value.setFloat64(Double.longBitsToDouble(random.nextLong()));
            case 13 -> value.setFloat64(random.nextBoolean() ? Double.NaN : Double.NEGATIVE_INFINITY);
            case 14 ->
                value.setDecimal(BigDecimal.valueOf(random.nextInt(), random.nextInt(256))
                        .toPlainString());
            case 15 -> value.setTimestamp(random.nextLong());
            case 16 -> value.clear();
            case 17 -> value.mergeFrom(TypedValues.of(table(random, depth + 1)));
            default ->
                value.mergeFrom(TypedValues.of(Stream.generate(() -> value(random, depth + 1))
                        .limit(random.nextInt(4))
                        .toList()));
        }
        return value.build();
    }

    private static ByteString bytes(Random random) {
        byte[] bytes = new byte[random.nextInt(6)];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
