package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Records as text. */
public final class RecordText {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ObjectMapper STRICT = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final String BASE64 = "_base64";
    private static final Set<String> HEADER_FIELDS = new TreeSet<>(Set.of("name", "value", "value" + BASE64));
    private static final Set<String> RECORD_FIELDS = new TreeSet<>(Set.of(
            "key",
            "key" + BASE64,
            "value",
            "value" + BASE64,
            "headers",
            "time",
            "topic",
            "partition",
            "offset",
            "append_time",
            "lease",
            "delivery",
            "failures",
            "state",
            "member",
            "last_failure",
            "remaining_ms"));

    private static final int BRIEF_CHARACTERS = 60;

    private RecordText() {}

    /** A record as a JSON object. Bytes that are not UTF-8 are in base64. */
    public static ObjectNode json(ReceivedRecord record) {
        ObjectNode object = JSON.createObjectNode();
        object.put("topic", record.topic());
        object.put("partition", record.partition());
        object.put("offset", record.offset());
        object.put("time", Instant.ofEpochMilli(record.timestampMs()).toString());
        object.put("append_time", Instant.ofEpochMilli(record.appendTimeMs()).toString());
        put(object, "key", record.key());
        put(object, "value", record.value());
        if (!record.headers().isEmpty()) {
            ArrayNode headers = object.putArray("headers"); // names may repeat, and their order may matter
            for (RecordHeader header : record.headers()) {
                put(headers.addObject().put("name", header.name()), "value", header.value());
            }
        }
        return object;
    }

    /**
     * Reads a line that {@link #json} has written, as a new record. Ignores the topic, partition, offset and append time in it.
     *
     * @throws IllegalArgumentException if the line has another form; the message says why
     */
    static ProducerRecord record(String topic, @Nullable Integer partition, byte[] line) {
        JsonNode object;
        try {
            object = STRICT.readTree(line);
        } catch (IOException e) {
            throw new IllegalArgumentException("it is not JSON", e);
        }
        checkFields(object, RECORD_FIELDS);
        List<RecordHeader> headers = new ArrayList<>();
        for (JsonNode header : object.path("headers")) {
            checkFields(header, HEADER_FIELDS);
            headers.add(new RecordHeader(text(header, "name"), bytes(header, "value")));
        }
        long time = object.hasNonNull("time") ? millis(text(object, "time")) : System.currentTimeMillis();
        return new ProducerRecord(topic, partition, bytes(object, "key"), bytes(object, "value"), headers, time);
    }

    private static long millis(String time) {
        try {
            return Instant.parse(time).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("'" + time + "' is not a time such as 2026-01-31T12:00:00Z", e);
        }
    }

    private static void checkFields(JsonNode object, Set<String> known) {
        if (!object.isObject()) {
            throw new IllegalArgumentException("expected a JSON object with some of " + known);
        }
        object.fieldNames().forEachRemaining(name -> {
            if (!known.contains(name)) {
                throw new IllegalArgumentException("'" + name + "' is not one of " + known);
            }
        });
    }

    private static String text(JsonNode object, String name) {
        JsonNode text = object.path(name);
        if (!text.isTextual()) {
            throw new IllegalArgumentException("'" + name + "' must be a string");
        }
        return text.textValue();
    }

    private static byte @Nullable [] bytes(JsonNode object, String name) {
        String inBase64 = name + BASE64;
        if (object.hasNonNull(inBase64)) {
            return Base64.getDecoder().decode(text(object, inBase64));
        }
        return object.hasNonNull(name) ? text(object, name).getBytes(UTF_8) : null;
    }

    /** The beginning of a key or value on one line, for a table; - if there is none. */
    public static String brief(byte @Nullable [] bytes) {
        if (bytes == null) {
            return "-";
        }
        String text = new String(bytes, UTF_8).replaceAll("\\p{Cntrl}", " ");
        return text.codePointCount(0, text.length()) <= BRIEF_CHARACTERS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, BRIEF_CHARACTERS)) + "...";
    }

    private static void put(ObjectNode object, String name, byte @Nullable [] bytes) {
        if (bytes == null) {
            object.putNull(name);
            return;
        }
        try {
            object.put(name, UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            object.put(name + BASE64, Base64.getEncoder().encodeToString(bytes));
        }
    }
}
