package io.holdfast.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.RecordText;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.record.SchemaFraming;
import io.holdfast.text.Printable;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** Shows typed keys and values as JSON. Bytes that it cannot decode stay as they are. For one thread. */
public final class RecordDecoder {
    private static final int WARNINGS_MAX = 10;

    private final boolean isRequired;
    private final String messageName;
    private final Consumer<String> warnings;
    private final Set<Integer> warnedIds = new HashSet<>();
    /** Null if nothing is decoded. */
    private @Nullable SchemaCache schemas;

    /** @param isRequired whether a registry that does not answer fails the command. Otherwise it only ends the decoding */
    RecordDecoder(@Nullable SchemaCache schemas, boolean isRequired, String messageName, Consumer<String> warnings) {
        this.messageName = messageName;
        this.schemas = schemas;
        this.isRequired = isRequired;
        this.warnings = warnings;
    }

    /** A line of JSON for typed bytes, else the same bytes. */
    public byte @Nullable [] readable(byte @Nullable [] bytes, List<RecordHeader> headers) {
        String json = decode(bytes, headers);
        return json == null ? bytes : Printable.of(json).getBytes(UTF_8);
    }

    /** {@link RecordText#json(ReceivedRecord)} with further fields for a typed key or value. Their bytes stay in the object. */
    public ObjectNode json(ReceivedRecord record) {
        return withDecoded(RecordText.json(record), record.key(), record.value(), record.headers());
    }

    public ObjectNode json(ReceivedMessage message) {
        return withDecoded(RecordText.json(message), message.key(), message.value(), message.headers());
    }

    private ObjectNode withDecoded(
            ObjectNode object, byte @Nullable [] key, byte @Nullable [] value, List<RecordHeader> headers) {
        put(object, "key", key, headers);
        put(object, "value", value, headers);
        return object;
    }

    private void put(ObjectNode object, String part, byte @Nullable [] bytes, List<RecordHeader> headers) {
        String json = decode(bytes, headers);
        if (bytes != null && json != null) {
            object.put(part + "_schema_id", SchemaFraming.id(ByteBuffer.wrap(bytes)));
            object.putRawValue(part + "_json", new RawValue(Printable.of(json)));
        }
    }

    private @Nullable String decode(byte @Nullable [] bytes, List<RecordHeader> headers) {
        if (schemas == null
                || bytes == null
                || headers.stream().anyMatch(header -> header.name().equals(HeaderNames.PULSAR_SCHEMA_VERSION))) {
            return null;
        }
        ByteBuffer framed = ByteBuffer.wrap(bytes);
        int id = SchemaFraming.id(framed);
        try {
            return id == 0 ? null : schemas.get(id).parsed().decode(SchemaFraming.payload(framed), messageName);
        } catch (SchemaException e) {
            if (warnedIds.size() < WARNINGS_MAX && warnedIds.add(id)) {
                warnings.accept("bytes that begin with the schema id " + id + " are not decoded: " + e.getMessage());
            }
        } catch (HoldfastException e) {
            if (isRequired) {
                throw e;
            }
            schemas = null;
            warnings.accept("no further records are decoded: " + e.getMessage());
        }
        return null;
    }
}
