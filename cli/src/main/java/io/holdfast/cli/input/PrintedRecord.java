package io.holdfast.cli.input;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The differences between a record as {@link io.holdfast.cli.RecordText#json} prints it, and as the HTTP API takes it. */
final class PrintedRecord {
    /** Where a record was, and its state in a queue group. */
    private static final List<String> IGNORED = List.of(
            "topic",
            "partition",
            "offset",
            "append_time",
            "last_value",
            "lease",
            "delivery",
            "failures",
            "state",
            "member",
            "last_failure",
            "remaining_ms");

    private PrintedRecord() {}

    /**
     * Rewrites an object for the HTTP API. Fields of that API stay as they are.
     *
     * @return the value of {@code time}, which has a wider range than the API's {@code eventTime}; null without one
     * @throws IllegalArgumentException if the object is not a record; the message says why
     */
    static @Nullable Long toHttp(ObjectNode record, InputEncoders encoders) {
        record.remove(IGNORED);
        renameBytes(record, "key");
        renameBytes(record, "value");
        takeDecoded(record, "key", encoders.encodesKeys());
        takeDecoded(record, "value", encoders.encodesValues());
        if (record.hasNonNull("headers")) {
            headers(record.path("headers"));
        }
        JsonNode time = record.remove("time");
        if (time == null || time.isNull()) {
            return null;
        }
        if (record.has("eventTime") || record.has("event_time")) {
            throw new IllegalArgumentException("give either time or eventTime");
        }
        try {
            return Instant.parse(time.asString("")).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            record.set("eventTime", time); // the API knows more spellings, or explains the mistake
            return null;
        }
    }

    /** A decoded record has each typed part twice. A schema encodes the JSON again; without one, the bytes count. */
    private static void takeDecoded(ObjectNode record, String part, boolean hasSchema) {
        record.remove(part + "_schema_id");
        JsonNode json = record.remove(part + "_json");
        if (json == null) {
            return;
        }
        if (hasSchema) {
            record.remove(part + "Base64");
            record.put(part, json.toString());
        } else if (!record.has(part) && !record.has(part + "Base64")) {
            throw new IllegalArgumentException(
                    "name a schema for the " + part + ": the line has only " + part + "_json");
        }
    }

    private static void headers(JsonNode headers) {
        if (!headers.isArray()) {
            throw wrongHeaders();
        }
        for (JsonNode one : headers) {
            if (!(one instanceof ObjectNode header) || !header.path("name").isString()) {
                throw wrongHeaders();
            }
            renameBytes(header, "value");
            if (header.size() == 1) {
                header.put("noValue", true);
            }
        }
    }

    private static IllegalArgumentException wrongHeaders() {
        return new IllegalArgumentException(
                "'headers' must be a list such as [{\"name\": \"trace\", \"value\": \"1\"}]");
    }

    private static void renameBytes(ObjectNode object, String name) {
        if (object.path(name).isNull()) {
            object.remove(name);
        }
        JsonNode base64 = object.remove(name + "_base64");
        if (base64 != null && !base64.isNull()) {
            if (object.has(name) || object.has(name + "Base64")) {
                throw new IllegalArgumentException(
                        "give only one of " + name + ", " + name + "_base64 and " + name + "Base64");
            }
            if (!base64.isString()) {
                throw new IllegalArgumentException("'" + name + "_base64' must be a string");
            }
            object.set(name + "Base64", base64);
        }
    }
}
