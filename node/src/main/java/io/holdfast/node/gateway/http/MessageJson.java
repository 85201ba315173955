package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.FieldMaskUtil;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.ObjectMapper;

/**
 * Writes messages in one line of JSON. It is that of Protobuf, with the differences that {@link RequestJson} explains. Fields without
 * presence are also written if they have their default. {@code JsonFormat} cannot write records as text. Any thread.
 */
final class MessageJson {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A longer text is converted piece by piece. */
    private static final int COPIED_BYTES_MAX = 64 << 10;

    private final RecordFormat format;

    MessageJson(RecordFormat format) {
        this.format = format;
    }

    byte[] bytes(Message message) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writeTo(bytes, message);
        return bytes.toByteArray();
    }

    /** @param bytes in memory */
    void writeTo(OutputStream bytes, Message message) {
        try (JsonGenerator out = JSON.createGenerator(bytes)) {
            write(out, message);
        }
    }

    private void write(JsonGenerator out, Message message) {
        out.writeStartObject();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.hasPresence() && !message.hasField(field)) {
                continue;
            }
            Object value = message.getField(field);
            if (field.isMapField()) {
                out.writeObjectPropertyStart(field.getJsonName());
                for (Object entry : (List<?>) value) {
                    writeEntry(out, (Message) entry);
                }
                out.writeEndObject();
            } else if (field.isRepeated()) {
                out.writeArrayPropertyStart(field.getJsonName());
                for (Object one : (List<?>) value) {
                    writeValue(out, field, one);
                }
                out.writeEndArray();
            } else if (RequestJson.isOfRecord(field)) {
                writeRecordBytes(out, field.getJsonName(), (ByteString) value);
            } else {
                out.writeName(field.getJsonName());
                writeValue(out, field, value);
            }
        }
        out.writeEndObject();
    }

    private void writeEntry(JsonGenerator out, Message entry) {
        List<FieldDescriptor> fields = entry.getDescriptorForType().getFields();
        out.writeName(entry.getField(fields.get(0)).toString());
        writeValue(out, fields.get(1), entry.getField(fields.get(1)));
    }

    private void writeValue(JsonGenerator out, FieldDescriptor field, Object value) {
        switch (field.getType()) {
            case BOOL -> out.writeBoolean((Boolean) value);
            case INT32, SINT32, SFIXED32 -> out.writeNumber((Integer) value);
            case UINT32, FIXED32 -> out.writeNumber(Integer.toUnsignedLong((Integer) value));
            case INT64, SINT64, SFIXED64 -> out.writeString(value.toString());
            case UINT64, FIXED64 -> out.writeString(Long.toUnsignedString((Long) value));
            case FLOAT, DOUBLE -> out.writeNumber(((Number) value).doubleValue()); // in quotes if it is not finite
            case STRING -> out.writeString((String) value);
            case BYTES -> out.writeString(base64((ByteString) value));
            case ENUM -> out.writeString(Names.ofEnum((EnumValueDescriptor) value));
            default -> writeMessage(out, (Message) value);
        }
    }

    private void writeMessage(JsonGenerator out, Message message) {
        if (message instanceof Timestamp time) {
            // Outside the years 1 to 9999, the year has a sign and more digits, as in ISO 8601.
            out.writeString(
                    Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString());
        } else if (message instanceof Duration duration) {
            out.writeString(Durations.toString(duration));
        } else if (message instanceof FieldMask mask) {
            out.writeString(FieldMaskUtil.toJsonString(mask));
        } else {
            write(out, message);
        }
    }

    private void writeRecordBytes(JsonGenerator out, String name, ByteString bytes) {
        if (format == RecordFormat.BASE64 || !bytes.isValidUtf8()) {
            out.writeName(name + "Base64");
            out.writeBinary(bytes.newInput(), bytes.size());
            return;
        }
        if (format == RecordFormat.TEXT && bytes.size() > COPIED_BYTES_MAX) {
            out.writeName(name);
            out.writeString(new InputStreamReader(bytes.newInput(), UTF_8), -1);
            return;
        }
        String text = bytes.toString(UTF_8);
        out.writeName(name);
        if (format == RecordFormat.JSON && isObjectOrArray(text)) {
            // Line breaks are only between the values of JSON. Events cannot contain them.
            out.writeRawValue(text.replace('\n', ' ').replace('\r', ' '));
        } else {
            out.writeString(text);
        }
    }

    private static boolean isObjectOrArray(String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            JsonToken first = parser.nextToken();
            if (first != JsonToken.START_OBJECT && first != JsonToken.START_ARRAY) {
                return false;
            }
            parser.skipChildren();
            return parser.nextToken() == null;
        } catch (JacksonException e) { // not JSON
            return false;
        }
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
