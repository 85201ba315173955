package io.holdfast.node.schema.format.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.SchemaLimits;
import io.holdfast.node.schema.format.SchemaWalk;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.StringNode;

/**
 * Turns one record into JSON. Unlike Avro's datum readers, it allocates nothing for a length that the record only
 * claims, and ignores properties that name Java classes. One thread.
 */
final class AvroDecoder {
    private static final JsonNode ANY_ARRAY = JsonNodeFactory.instance.arrayNode();
    private static final JsonNode ANY_OBJECT = JsonNodeFactory.instance.objectNode();

    private final SchemaWalk walk = new SchemaWalk("the record");
    private final StringBuilder json = new StringBuilder();
    private final ByteArrayInputStream bytes;
    private final BinaryDecoder in;

    AvroDecoder(ByteBuffer payload) {
        byte[] copy = new byte[payload.remaining()];
        payload.duplicate().get(copy);
        bytes = new ByteArrayInputStream(copy);
        in = DecoderFactory.get().directBinaryDecoder(bytes, null);
    }

    String decode(Schema type) {
        try {
            if (type.getType() == Schema.Type.BYTES) {
                // Confluent's serializers write no length if the whole record is bytes.
                scalar(type, AvroLogicalTypes.bytes(bytes.readAllBytes()));
            } else {
                read("", type);
            }
        } catch (EOFException e) {
            throw walk.error("the record ends too early");
        } catch (CharacterCodingException e) {
            throw walk.error("the string is not valid UTF-8");
        } catch (IOException e) {
            throw walk.error("the record has an invalid number");
        }
        if (bytes.available() > 0) {
            throw walk.error("bytes are left after the end of the record: " + bytes.available());
        }
        return json.toString();
    }

    /** Appends a value. Returns as much of it as the choice of a union's branch depends on. */
    private JsonNode read(Object level, Schema type) throws IOException {
        walk.enter(level);
        JsonNode outline = switch (type.getType()) {
            case NULL -> scalar(type, NullNode.instance);
            case BOOLEAN -> scalar(type, BooleanNode.valueOf(readBoolean()));
            case INT -> scalar(type, LongNode.valueOf(in.readInt()));
            case LONG -> scalar(type, LongNode.valueOf(in.readLong()));
            case FLOAT -> scalar(type, fraction(Float.toString(in.readFloat())));
            case DOUBLE -> scalar(type, fraction(Double.toString(in.readDouble())));
            case STRING -> scalar(type, StringNode.valueOf(readString()));
            case BYTES -> scalar(type, AvroLogicalTypes.bytes(take(in.readLong())));
            case FIXED -> scalar(type, AvroLogicalTypes.bytes(take(type.getFixedSize())));
            case ENUM -> scalar(type, StringNode.valueOf(readChoice(type.getEnumSymbols(), "the enum has no symbol")));
            case ARRAY -> readArray(type);
            case MAP -> readMap(type);
            case RECORD -> readRecord(type);
            case UNION -> readUnion(type);
        };
        checkRoom(0);
        walk.leave();
        return outline;
    }

    /** The value as the encoder will read it. JSON has no numbers for NaN and the infinities. */
    private static JsonNode fraction(String text) {
        return Character.isDigit(text.charAt(text.length() - 1)) ? JsonText.fraction(text) : StringNode.valueOf(text);
    }

    private JsonNode scalar(Schema type, JsonNode raw) {
        JsonNode value = AvroLogicalTypes.readable(type, raw, walk);
        if (value.isString()) {
            json.append(quoted(value.asString()));
        } else {
            json.append(
                    value.isBigDecimal() && raw.isString()
                            ? value.decimalValue().toPlainString()
                            : value.toString());
        }
        return value;
    }

    private boolean readBoolean() throws IOException {
        byte value = take(1)[0];
        if (value != 0 && value != 1) {
            throw walk.error("the byte " + value + " is not a boolean");
        }
        return value == 1;
    }

    private String readString() throws IOException {
        return UTF_8.newDecoder().decode(ByteBuffer.wrap(take(in.readLong()))).toString();
    }

    private byte[] take(long length) throws IOException {
        if (length < 0 || length > bytes.available()) {
            throw walk.error(
                    "the value has the length " + length + ", but the rest of the record has " + bytes.available());
        }
        return bytes.readNBytes((int) length);
    }

    private <T> T readChoice(List<T> choices, String problem) throws IOException {
        int index = in.readInt();
        if (index < 0 || index >= choices.size()) {
            throw walk.error(problem + " with the index " + index);
        }
        return choices.get(index);
    }

    private JsonNode readArray(Schema type) throws IOException {
        json.append('[');
        int index = 0;
        for (long left = readBlock(); left > 0; left = left > 1 ? left - 1 : readBlock()) {
            json.append(index == 0 ? "" : ",");
            read(index++, type.getElementType());
        }
        json.append(']');
        return ANY_ARRAY;
    }

    private JsonNode readMap(Schema type) throws IOException {
        json.append('{');
        int index = 0;
        String key = "";
        for (long left = readBlock(); left > 0; left = left > 1 ? left - 1 : readBlock()) {
            key = readString();
            readMember(index++, key, type.getValueType());
        }
        json.append('}');
        return index == 1 ? objectWith(key) : ANY_OBJECT;
    }

    /** Returns the number of items. A negative one is followed by the size of the block in bytes. */
    private long readBlock() throws IOException {
        long count = in.readLong();
        if (count < -SchemaLimits.STEPS_MAX || count > SchemaLimits.STEPS_MAX) {
            throw walk.error("the record claims more than " + SchemaLimits.STEPS_MAX + " items");
        }
        if (count < 0) {
            in.readLong();
        }
        return Math.abs(count);
    }

    private JsonNode readRecord(Schema type) throws IOException {
        json.append('{');
        for (Schema.Field field : type.getFields()) {
            readMember(field.pos(), field.name(), field.schema());
        }
        json.append('}');
        return type.getFields().size() == 1 ? objectWith(type.getFields().get(0).name()) : ANY_OBJECT;
    }

    private void readMember(int index, String name, Schema type) throws IOException {
        json.append(index == 0 ? "" : ",").append(quoted(name)).append(':');
        read(name, type);
    }

    private static JsonNode objectWith(String onlyKey) {
        return JsonNodeFactory.instance.objectNode().putNull(onlyKey);
    }

    /** Wraps the value if the encoder could take it for one of another branch. */
    private JsonNode readUnion(Schema union) throws IOException {
        Schema branch = readChoice(union.getTypes(), "the union has no branch");
        int start = json.length();
        JsonNode outline = read("", branch);
        if (AvroNotation.READABLE.namedBranch(union, outline).isPresent()
                || !AvroNotation.READABLE.branches(union, outline, walk).equals(List.of(branch))) {
            json.insert(start, "{" + quoted(branch.getFullName()) + ":").append('}');
        }
        return outline;
    }

    /** Also escapes U+007F to U+009F, which are frequent in bytes and which terminals act on. */
    private StringBuilder quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char one = text.charAt(i);
            int escape = "\"\\\n\r\t".indexOf(one);
            if (escape >= 0) {
                quoted.append('\\').append("\"\\nrt".charAt(escape));
            } else if (Character.isISOControl(one)) {
                quoted.append("\\u").append(HexFormat.of().toHexDigits(one));
            } else {
                quoted.append(one);
            }
            checkRoom(quoted.length());
        }
        return quoted.append('"');
    }

    private void checkRoom(int chars) {
        if (json.length() + chars > SchemaLimits.DECODED_CHARS_MAX) {
            throw walk.error("the record has more than " + SchemaLimits.DECODED_CHARS_MAX + " characters as JSON");
        }
    }
}
