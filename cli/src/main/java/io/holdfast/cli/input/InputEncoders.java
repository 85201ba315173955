package io.holdfast.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.ProducerRecord;
import io.holdfast.record.SchemaFraming;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the keys and values of an input from JSON to typed bytes. An encoder is null if its part has no schema.
 */
public record InputEncoders(
        @Nullable InputEncoder key, @Nullable InputEncoder value) {
    static final InputEncoders NONE = new InputEncoders(null, null);

    boolean encodesKeys() {
        return key != null;
    }

    boolean encodesValues() {
        return value != null;
    }

    /** If one record of a line does not match, the whole line fails. */
    public RecordInput encode(RecordInput input) {
        if (key == null && value == null) {
            return input;
        }
        return () -> {
            RecordInput.Entry entry = input.next();
            return entry == null || entry.problem() != null
                    ? entry
                    : RecordInput.Entry.of(
                            entry.line(),
                            entry.bytes(),
                            () -> entry.records().stream()
                                    .map(this::encodeRecord)
                                    .toList());
        };
    }

    private ProducerRecord encodeRecord(ProducerRecord record) {
        return new ProducerRecord(
                record.topic(),
                record.partition(),
                encodePart(record.key(), key),
                encodePart(record.value(), value),
                record.headers(),
                record.timestampMs());
    }

    private static byte @Nullable [] encodePart(byte @Nullable [] json, @Nullable InputEncoder encoder) {
        if (json == null || encoder == null) {
            return json;
        }
        if (SchemaFraming.id(ByteBuffer.wrap(json)) != 0) {
            throw new IllegalArgumentException("it is encoded already: name no schema, or consume with --decode");
        }
        InputLines.checkText(json);
        return encoder.encode(new String(json, UTF_8));
    }
}
