package io.holdfast.node.message;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.TypedValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.ObjectMapper;

/**
 * Writes a typed value as text that readers without types understand, and its type as letters that bring the value back. A list or table
 * is JSON, with one more letter for each value in it. The letters are stored: see docs/formats/messages.md.
 */
final class TypedText {
    static final char TEXT = 'S';

    private static final char NULL = 'V';
    private static final char BINARY = 'x';
    /** Text in a list or table that is not UTF-8. */
    private static final char RAW_TEXT = 'X';

    private static final char LIST = 'A';
    private static final char TABLE = 'F';
    private static final Pattern DECIMAL = Pattern.compile("-?[0-9]{1,10}(\\.[0-9]{1,255})?");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String letters;
    private int next;

    /** Reads the values that were written with these letters, in their order. */
    TypedText(String letters) {
        this.letters = letters;
    }

    /** Appends the letters of the value, and returns its text. */
    static ByteString write(TypedValue value, StringBuilder letters) {
        if (value.hasList() || value.hasTable()) {
            ByteString.Output bytes = ByteString.newOutput();
            try (JsonGenerator json = JSON.createGenerator(bytes)) {
                write(value, letters, json, 1);
            }
            return bytes.toByteString();
        }
        letters.append(letter(value));
        return switch (value.getKindCase()) {
            case TEXT -> value.getText();
            case BINARY -> value.getBinary();
            case KIND_NOT_SET -> ByteString.EMPTY;
            default -> ByteString.copyFromUtf8(literal(value));
        };
    }

    private static void write(TypedValue value, StringBuilder letters, JsonGenerator json, int depth) {
        if ((value.hasList() || value.hasTable()) && depth > TypedValues.DEPTH_MAX) {
            throw Refusal.invalid("nest lists and tables at most " + TypedValues.DEPTH_MAX + " deep");
        }
        boolean isRaw = value.hasText() && !value.getText().isValidUtf8();
        letters.append(isRaw ? RAW_TEXT : letter(value));
        switch (value.getKindCase()) {
            case LIST -> {
                json.writeStartArray();
                for (TypedValue element : value.getList().getValuesList()) {
                    write(element, letters, json, depth + 1);
                }
                json.writeEndArray();
            }
            case TABLE -> {
                json.writeStartObject();
                for (Map.Entry<String, TypedValue> field :
                        value.getTable().getFieldsMap().entrySet()) {
                    json.writeName(field.getKey());
                    write(field.getValue(), letters, json, depth + 1);
                }
                json.writeEndObject();
            }
            case TEXT ->
                json.writeString(
                        isRaw ? base64(value.getText()) : value.getText().toStringUtf8());
            case BINARY -> json.writeString(base64(value.getBinary()));
            case FLOAT32 -> json.writeNumber(value.getFloat32());
            case FLOAT64 -> json.writeNumber(value.getFloat64());
            case DECIMAL -> json.writeString(literal(value));
            case KIND_NOT_SET -> json.writeNull();
            default -> json.writeRawValue(literal(value));
        }
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /** The letters are those of RabbitMQ's field tables. */
    private static char letter(TypedValue value) {
        return switch (value.getKindCase()) {
            case FLAG -> 't';
            case TEXT -> TEXT;
            case BINARY -> BINARY;
            case INT8 -> 'b';
            case UINT8 -> 'B';
            case INT16 -> 's';
            case UINT16 -> 'u';
            case INT32 -> 'I';
            case UINT32 -> 'i';
            case INT64 -> 'l';
            case FLOAT32 -> 'f';
            case FLOAT64 -> 'd';
            case DECIMAL -> 'D';
            case TIMESTAMP -> 'T';
            case LIST -> LIST;
            case TABLE -> TABLE;
            case KIND_NOT_SET -> NULL;
        };
    }

    private static String literal(TypedValue value) {
        return switch (value.getKindCase()) {
            case FLAG -> Boolean.toString(value.getFlag());
            case FLOAT32 -> Float.toString(value.getFloat32());
            case FLOAT64 -> Double.toString(value.getFloat64());
            case DECIMAL -> value.getDecimal();
            case TIMESTAMP -> Long.toString(value.getTimestamp());
            default -> String.valueOf(TypedValues.integer(value));
        };
    }

    /** Any client can write a record, so the text need not fit the letters. It then stays text, and so do all later values. */
    TypedValue read(ByteString text) {
        if (next == letters.length()) {
            return TypedValues.of(text);
        }
        try {
            char letter = letters.charAt(next);
            if (letter == LIST || letter == TABLE) {
                try (JsonParser json = JSON.createParser(text.newInput())) {
                    json.nextToken();
                    return read(json, 1);
                }
            }
            next++;
            return switch (letter) {
                case TEXT -> TypedValues.of(text);
                case BINARY -> TypedValue.newBuilder().setBinary(text).build();
                default -> parse(letter, text.toStringUtf8());
            };
        } catch (JacksonException | IllegalArgumentException | ArithmeticException e) {
            next = letters.length();
            return TypedValues.of(text);
        }
    }

    private TypedValue read(JsonParser json, int depth) {
        JsonToken token = json.currentToken();
        require(token != null && next < letters.length());
        char letter = letters.charAt(next++);
        if (letter == LIST) {
            require(token == JsonToken.START_ARRAY && depth <= TypedValues.DEPTH_MAX);
            List<TypedValue> values = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                values.add(read(json, depth + 1));
            }
            return TypedValues.of(values);
        }
        if (letter == TABLE) {
            require(token == JsonToken.START_OBJECT && depth <= TypedValues.DEPTH_MAX);
            Map<String, TypedValue> fields = new LinkedHashMap<>();
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                json.nextToken();
                fields.put(name, read(json, depth + 1));
            }
            return TypedValues.of(fields);
        }
        require(json.currentToken().isScalarValue());
        String text = json.getString();
        return switch (letter) {
            case TEXT -> TypedValues.of(text);
            case RAW_TEXT -> TypedValues.of(unbase64(text));
            case BINARY -> TypedValue.newBuilder().setBinary(unbase64(text)).build();
            default -> parse(letter, text);
        };
    }

    private static ByteString unbase64(String text) {
        return ByteString.copyFrom(Base64.getDecoder().decode(text));
    }

    private static TypedValue parse(char letter, String text) {
        TypedValue.Builder value = TypedValue.newBuilder();
        switch (letter) {
            case 't' -> {
                require(text.equals("true") || text.equals("false"));
                value.setFlag(text.equals("true"));
            }
            case 'b' -> value.setInt8(Byte.parseByte(text));
            case 'B' -> value.setUint8(unsigned(text, Byte.SIZE));
            case 's' -> value.setInt16(Short.parseShort(text));
            case 'u' -> value.setUint16(unsigned(text, Short.SIZE));
            case 'I' -> value.setInt32(Integer.parseInt(text));
            case 'i' -> value.setUint32(Integer.parseUnsignedInt(text));
            case 'l' -> value.setInt64(Long.parseLong(text));
            case 'f' -> value.setFloat32(Float.parseFloat(text));
            case 'd' -> value.setFloat64(Double.parseDouble(text));
            case 'D' -> {
                require(DECIMAL.matcher(text).matches()
                        && new BigDecimal(text).unscaledValue().bitLength() <= Integer.SIZE);
                value.setDecimal(text);
            }
            case 'T' -> value.setTimestamp(Long.parseLong(text));
            default -> require(letter == NULL);
        }
        return value.build();
    }

    private static int unsigned(String text, int bits) {
        int number = Integer.parseInt(text);
        require(number >>> bits == 0);
        return number;
    }

    private static void require(boolean fits) {
        if (!fits) {
            throw new IllegalArgumentException("the value does not fit its letter");
        }
    }
}
