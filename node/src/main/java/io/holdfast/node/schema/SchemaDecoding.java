package io.holdfast.node.schema;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.record.SchemaFraming;
import io.holdfast.v1.DecodeValuesRequest;
import io.holdfast.v1.DecodeValuesResponse;
import io.holdfast.v1.DecodedValue;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Answers one DecodeValues. A value that fails does not affect the others. */
final class SchemaDecoding {
    static final int VALUES_MAX = 1_000;
    static final int CHARS_MAX = 1 << 20;
    /** A few bytes can take long to decode, and then yield no JSON. */
    private static final Duration TIME_MAX = Duration.ofSeconds(10);

    private static final String TOO_MUCH = "send fewer values, or use holdfast consume: one call decodes at most "
            + CHARS_MAX + " characters, for at most " + TIME_MAX.toSeconds() + " s";

    private final SchemaScope scope;
    private final long startNanos = System.nanoTime();
    private int charsLeft = CHARS_MAX;

    private SchemaDecoding(SchemaScope scope) {
        this.scope = scope;
    }

    static DecodeValuesResponse decode(SchemaScope scope, DecodeValuesRequest request) {
        if (request.getValuesCount() > VALUES_MAX) {
            throw Refusal.invalid("send at most " + VALUES_MAX + " values");
        }
        DecodeValuesResponse.Builder response = DecodeValuesResponse.newBuilder();
        Map<Integer, List<Slot>> byId = new LinkedHashMap<>();
        for (ByteString value : request.getValuesList()) {
            ByteBuffer bytes = value.asReadOnlyByteBuffer();
            int id = SchemaFraming.id(bytes);
            byId.computeIfAbsent(id, first -> new ArrayList<>())
                    .add(new Slot(bytes, response.addValuesBuilder().setId(id)));
        }
        byId.remove(0);
        byId.forEach(new SchemaDecoding(scope)::fillAll);
        return response.build();
    }

    private record Slot(ByteBuffer value, DecodedValue.Builder result) {}

    private void fillAll(int id, List<Slot> slots) {
        if (isLate()) {
            slots.forEach(SchemaDecoding::skip);
            return;
        }
        try {
            SchemaVersionRow version = scope.readableVersion(id);
            SchemaRow row = scope.table().schema(id);
            ParsedSchema schema = scope.parseReadable(row);
            for (Slot slot : slots) {
                slot.result
                        .setSubject(version.getSubject())
                        .setVersion(version.getVersion())
                        .setFormat(row.getDefinition().getFormat());
                fill(slot, schema);
            }
        } catch (Refusal | SchemaException e) {
            slots.forEach(slot -> fail(slot, e));
        }
    }

    private void fill(Slot slot, ParsedSchema schema) {
        if (isLate()) {
            skip(slot);
            return;
        }
        try {
            String json = schema.decode(SchemaFraming.payload(slot.value));
            if (json.length() > charsLeft) {
                skip(slot);
                return;
            }
            charsLeft -= json.length();
            slot.result.setJson(json);
        } catch (SchemaException e) {
            fail(slot, e);
        }
    }

    private boolean isLate() {
        return System.nanoTime() - startNanos > TIME_MAX.toNanos();
    }

    private static void skip(Slot slot) {
        slot.result.setSkipped(true).setError(TOO_MUCH);
    }

    private static void fail(Slot slot, RuntimeException failure) {
        slot.result.setError(SchemaRefusals.shortened(String.valueOf(failure.getMessage())));
    }
}
