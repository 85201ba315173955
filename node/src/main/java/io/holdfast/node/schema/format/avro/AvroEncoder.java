package io.holdfast.node.schema.format.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.SchemaLimits;
import io.holdfast.node.schema.format.SchemaWalk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.internal.Accessor;
import tools.jackson.databind.JsonNode;

/** Turns the JSON of one record into Avro's binary encoding. One thread. */
final class AvroEncoder {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final BinaryEncoder out = EncoderFactory.get().directBinaryEncoder(bytes, null);
    private final SchemaWalk walk;
    /** Avro has them as trees of Jackson 2. */
    private final Map<Schema.Field, JsonNode> defaults = new IdentityHashMap<>();

    AvroEncoder(SchemaWalk walk) {
        this.walk = walk;
    }

    byte[] encode(Schema type, JsonNode value) {
        if (type.getType() == Schema.Type.BYTES) {
            // Confluent's serializers write no length if the whole record is bytes.
            return raw(type, value, AvroNotation.READABLE).asString().getBytes(ISO_8859_1);
        }
        write("", type, value, AvroNotation.READABLE);
        return bytes.toByteArray();
    }

    void checkDefault(Schema.Field field) {
        if (field.hasDefaultValue()) {
            writeDefault(field);
        }
    }

    private JsonNode raw(Schema type, JsonNode value, AvroNotation notation) {
        return notation.raw(type, value).orElseThrow(() -> walk.error(notation.mismatch(type, value)));
    }

    private void write(Object level, Schema type, JsonNode value, AvroNotation notation) {
        walk.enter(level);
        JsonNode raw = raw(type, value, notation);
        try {
            switch (type.getType()) {
                case NULL -> out.writeNull();
                case BOOLEAN -> out.writeBoolean(raw.asBoolean());
                case INT, LONG -> out.writeLong(raw.asLong());
                case FLOAT -> out.writeFloat(Float.parseFloat(raw.asString()));
                case DOUBLE -> out.writeDouble(Double.parseDouble(raw.asString()));
                case STRING -> out.writeString(raw.asString());
                case BYTES -> out.writeBytes(raw.asString().getBytes(ISO_8859_1));
                case FIXED -> out.writeFixed(raw.asString().getBytes(ISO_8859_1));
                case ENUM -> out.writeEnum(type.getEnumOrdinal(raw.asString()));
                case ARRAY -> writeArray(type, raw, notation);
                case MAP -> writeMap(type, raw, notation);
                case RECORD -> writeRecord(type, raw, notation);
                case UNION -> writeUnion(type, raw, notation);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (bytes.size() > SchemaLimits.DECODED_CHARS_MAX) {
            throw walk.error("the record has more than " + SchemaLimits.DECODED_CHARS_MAX + " bytes");
        }
        walk.leave();
    }

    private void writeArray(Schema type, JsonNode items, AvroNotation notation) throws IOException {
        out.setItemCount(items.size());
        for (int i = 0; i < items.size(); i++) {
            write(i, type.getElementType(), items.get(i), notation);
        }
        out.writeArrayEnd();
    }

    private void writeMap(Schema type, JsonNode map, AvroNotation notation) throws IOException {
        out.setItemCount(map.size());
        for (Map.Entry<String, JsonNode> entry : map.properties()) {
            out.writeString(entry.getKey());
            write(entry.getKey(), type.getValueType(), entry.getValue(), notation);
        }
        out.writeMapEnd();
    }

    private void writeRecord(Schema type, JsonNode value, AvroNotation notation) {
        Optional<String> wrong = wrongField(type, value, notation);
        if (wrong.isPresent()) {
            walk.enter(wrong.get());
            throw walk.error(
                    value.has(wrong.get())
                            ? type.getName() + " has no such field"
                            : "the field is missing and has no default");
        }
        for (Schema.Field field : type.getFields()) {
            if (value.has(field.name())) {
                write(field.name(), field.schema(), value.get(field.name()), notation);
            } else {
                writeDefault(field);
            }
        }
    }

    private void writeDefault(Schema.Field field) {
        JsonNode value = defaults.computeIfAbsent(
                field, _ -> JsonText.readSchema(Accessor.defaultValue(field).toString()));
        write(field.name(), field.schema(), value, AvroNotation.DEFAULT);
    }

    /** A field that is unknown or missing. Avro ignores unknown fields in a default. */
    private Optional<String> wrongField(Schema record, JsonNode value, AvroNotation notation) {
        walk.step(value.size() + record.getFields().size());
        for (Map.Entry<String, JsonNode> member : value.properties()) {
            if (notation == AvroNotation.READABLE && record.getField(member.getKey()) == null) {
                return Optional.of(member.getKey());
            }
        }
        for (Schema.Field field : record.getFields()) {
            if (!field.hasDefaultValue() && !value.has(field.name())) {
                return Optional.of(field.name());
            }
        }
        return Optional.empty();
    }

    private void writeUnion(Schema union, JsonNode value, AvroNotation notation) throws IOException {
        Optional<Schema> named = notation.namedBranch(union, value);
        Schema branch = named.orElseGet(() -> plainBranch(union, value, notation));
        out.writeIndex(union.getIndexNamed(branch.getFullName()));
        write("", branch, named.isPresent() ? value.iterator().next() : value, notation);
    }

    private Schema plainBranch(Schema union, JsonNode value, AvroNotation notation) {
        List<Schema> branches = notation.branches(union, value, walk);
        if (branches.isEmpty()) {
            throw walk.error(notation.mismatch(union, value));
        }
        if (branches.size() == 1) {
            return branches.get(0);
        }
        List<Schema> fitting = branches.stream()
                .filter(branch -> branch.getType() == Schema.Type.MAP
                        || wrongField(branch, value, notation).isEmpty())
                .toList();
        if (fitting.isEmpty() || (fitting.size() > 1 && notation == AvroNotation.READABLE)) {
            throw walk.error("the object fits " + (fitting.isEmpty() ? "none" : "several") + " of the types "
                    + SchemaWalk.shortened(
                            branches.stream().map(Schema::getFullName).toList()) + ": write it as {\"TYPE\": {...}}");
        }
        return fitting.get(0);
    }
}
