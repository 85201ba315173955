package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.io.BaseEncoding;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.holdfast.consensus.Refusal;
import io.holdfast.record.Truncation;
import io.holdfast.v1.Header;
import io.holdfast.v1.PublishToExchangeRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.TypedValue;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the request of a call from the parts of an HTTP request. The JSON is that of Protobuf, with these additions: keys and values
 * of records are text or JSON instead of Base64, and other values can have the forms of {@link ReadableValues}.
 */
final class RequestJson {
    private static final int DEPTH_MAX = 100;
    /** A token can take 2 bytes of a request and 100 bytes of memory. */
    private static final int TOKENS_MAX = 1 << 18;

    private static final int MESSAGE_CHARACTERS_MAX = 300;
    private static final String BASE64 = "Base64";
    private static final BaseEncoding BASE64_ENCODING = BaseEncoding.base64();
    private static final FieldDescriptor TYPED_TEXT =
            TypedValue.getDescriptor().findFieldByNumber(TypedValue.TEXT_FIELD_NUMBER);
    private static final ObjectMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(DEPTH_MAX)
                            .maxTokenCount(TOKENS_MAX)
                            .build())
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build())

            // Records are stored with the digits that were sent.
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private final Descriptor type;
    private final ObjectNode root;

    private RequestJson(Descriptor type, ObjectNode root) {
        this.type = type;
        this.root = root;
    }

    static RequestJson empty(Descriptor type) {
        return new RequestJson(type, JSON.createObjectNode());
    }

    /**
     * @param field that the body contains; {@code *} for the whole request
     * @throws Refusal if the body is not valid JSON
     */
    static RequestJson ofBody(Descriptor type, String field, byte[] body) {
        ObjectNode parsed = parse(body);
        if (field.equals("*")) {
            return new RequestJson(type, message(type, parsed));
        }
        RequestJson request = empty(type);
        FieldDescriptor contained = type.findFieldByName(field);
        request.root.set(contained.getJsonName(), message(contained.getMessageType(), parsed));
        return request;
    }

    /** @throws Refusal if the body is not a JSON object. An empty body is one without fields */
    static ObjectNode parse(byte[] body) {
        try (JsonParser parser = new LiteralNumbers(JSON.createParser(body))) {
            JsonNode parsed = JSON.readTree(parser);
            if (parsed == null) {
                return JSON.createObjectNode();
            }
            if (parsed instanceof ObjectNode object) {
                return object;
            }
            throw Refusal.invalid("send a JSON object, which begins with {");
        } catch (JacksonIOException e) {
            throw Refusal.invalid("send the JSON of the request in UTF-8: " + shortened(e.getOriginalMessage()));
        } catch (JacksonException e) {
            throw Refusal.invalid("correct the JSON of the request"
                    + (e.getLocation() == null
                            ? ""
                            : " in line " + e.getLocation().getLineNr() + ", column "
                                    + e.getLocation().getColumnNr())
                    + ": " + shortened(e.getOriginalMessage().replaceFirst(" \\(start marker .*", "")));
        }
    }

    private static String shortened(String message) {
        return Truncation.abbreviate(CharMatcher.whitespace().collapseFrom(message, ' '), MESSAGE_CHARACTERS_MAX);
    }

    /**
     * Names the settings that a change contains, unless the request does so itself. The settings are the only message of the request besides
     * its mask.
     */
    void maskFields() {
        FieldDescriptor mask = type.findFieldByName("update_mask");
        if (mask != null && !root.has("updateMask")) {
            StringJoiner names = new StringJoiner(",");
            for (FieldDescriptor field : type.getFields()) {
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.equals(mask)) {
                    root.path(field.getJsonName()).propertyNames().forEach(names::add);
                }
            }
            root.put("updateMask", names.toString());
        }
    }

    /** Whether the path or the query can set a field, such as {@code start.offset}. */
    static boolean has(Descriptor type, String field) {
        Descriptor inside = type;
        for (String name : Splitter.on('.').split(field)) {
            FieldDescriptor found = inside == null ? null : Names.field(inside, name);
            if (found == null) {
                return false;
            }
            inside = found.getJavaType() == FieldDescriptor.JavaType.MESSAGE ? found.getMessageType() : null;
        }
        return true;
    }

    /**
     * Sets a field as the path or the query say.
     *
     * @param field with those that contain it, such as {@code start.offset}
     * @throws Refusal if there is no such field, or the body contradicts
     */
    void set(String field, List<String> values) {
        if (!has(type, field)) {
            throw Refusal.invalid(
                    "remove the parameter " + shortened(field) + ": " + type.getName() + " has no such field");
        }
        ObjectNode object = root;
        Descriptor inside = type;
        List<String> names = Splitter.on('.').splitToList(field);
        for (String name : names.subList(0, names.size() - 1)) {
            FieldDescriptor message = field(inside, name);
            JsonNode there = object.get(message.getJsonName());
            object = there instanceof ObjectNode known ? known : object.putObject(message.getJsonName());
            inside = message.getMessageType();
        }
        FieldDescriptor last = field(inside, names.get(names.size() - 1));
        ArrayNode all = JSON.createArrayNode();
        values.forEach(value -> all.add(value(last, JSON.getNodeFactory().stringNode(value))));
        JsonNode value = last.isRepeated() || all.size() != 1 ? all : all.get(0);
        JsonNode before = object.get(last.getJsonName());
        if (before != null && !before.asString("").equals(value.asString(""))) {
            throw Refusal.invalid("remove " + last.getJsonName() + " from the body: the path or the query set it to "
                    + shortened(value.asString("")));
        }
        object.set(last.getJsonName(), value);
    }

    void setBytes(String field, byte[] value) {
        root.put(field, value);
    }

    void setText(String field, String value) {
        root.put(field, value);
    }

    /** Sets a message, or adds it to a list. */
    void put(String name, RequestJson message) {
        if (field(type, name).isRepeated()) {
            root.withArray(name).add(message.root);
        } else {
            root.set(name, message.root);
        }
    }

    private static FieldDescriptor field(Descriptor type, String name) {
        FieldDescriptor field = Names.field(type, name);
        if (field == null) {
            throw new IllegalStateException(type.getName() + " has no field " + name);
        }
        return field;
    }

    /**
     * The request of the call.
     *
     * @throws Refusal if a field is unknown or invalid
     */
    <Q extends Message> Q build(Q prototype, ReadableValues values) {
        values.convert(type, root);
        return build(prototype);
    }

    /** The same without the forms of {@link ReadableValues}. */
    @SuppressWarnings("unchecked")
    <Q extends Message> Q build(Q prototype) {
        Message.Builder builder = prototype.newBuilderForType();
        try {
            JsonFormat.parser().merge(root.toString(), builder);
        } catch (InvalidProtocolBufferException e) {
            throw Refusal.invalid("correct the request: " + shortened(String.valueOf(e.getMessage())));
        }
        return (Q) builder.build();
    }

    /** The same object in the JSON of Protobuf. Fields that are unknown stay; Protobuf refuses them. */
    private static ObjectNode message(Descriptor type, ObjectNode given) {
        ObjectNode message = JSON.createObjectNode();
        for (Map.Entry<String, JsonNode> entry : given.properties()) {
            String name = entry.getKey();
            FieldDescriptor field = Names.field(type, name);
            if (field == null && isBytes(type, name)) {
                set(message, name.substring(0, name.length() - BASE64.length()), entry.getValue());
            } else if (field == null) {
                message.set(name, entry.getValue());
            } else if (isOfRecord(field)) {
                set(message, field.getJsonName(), value(field, entry.getValue()));
            } else if (message.has(field.getJsonName())) {
                throw Refusal.invalid("send either " + field.getJsonName() + " or " + field.getName());
            } else if (field.isRepeated() && !field.isMapField() && entry.getValue() instanceof ArrayNode list) {
                ArrayNode values = message.putArray(field.getJsonName());
                list.forEach(one -> values.add(value(field, one)));
            } else {
                message.set(field.getJsonName(), value(field, entry.getValue()));
            }
        }
        return message;
    }

    private static void set(ObjectNode message, String name, JsonNode value) {
        if (message.has(name)) {
            throw Refusal.invalid("send either " + name + " or " + name + BASE64);
        }
        message.set(name, value);
    }

    private static boolean isBytes(Descriptor type, String name) {
        FieldDescriptor field =
                name.endsWith(BASE64) ? Names.field(type, name.substring(0, name.length() - BASE64.length())) : null;
        return field != null && isOfRecord(field);
    }

    /** Whether a field contains what applications wrote: their text is more useful than its Base64. */
    static boolean isOfRecord(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.BYTES
                && (field.getContainingType().equals(Record.getDescriptor())
                        || field.getContainingType().equals(Header.getDescriptor())
                        || field.getContainingType().equals(PublishToExchangeRequest.getDescriptor())
                        || field.equals(TYPED_TEXT));
    }

    private static JsonNode bytes(JsonNode value) {
        if (value.isNull()) {
            return value;
        }
        String text = value.isString() ? value.stringValue() : value.toString();
        ByteBuffer bytes;
        try {
            bytes = UTF_8.newEncoder().encode(CharBuffer.wrap(text));
        } catch (CharacterCodingException e) {
            throw Refusal.invalid("correct the text of a record: half of a character is missing");
        }
        return JSON.getNodeFactory()
                .stringNode(BASE64_ENCODING.encode(ByteString.copyFrom(bytes).toByteArray()));
    }

    private static JsonNode value(FieldDescriptor field, JsonNode given) {
        if (isOfRecord(field)) {
            return bytes(given);
        }
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return given;
        }
        if (!(given instanceof ObjectNode object)) {
            return field.getMessageType().equals(TypedValue.getDescriptor()) ? typed(given) : given;
        }
        if (!field.isMapField()) {
            return message(field.getMessageType(), object);
        }
        FieldDescriptor values = field.getMessageType().getFields().get(1);
        object.properties().forEach(entry -> entry.setValue(value(values, entry.getValue())));
        return object;
    }

    /** A plain value of JSON stands for a typed one. */
    private static JsonNode typed(JsonNode plain) {
        ObjectNode typed = JSON.createObjectNode();
        return switch (plain.getNodeType()) {
            case NULL -> typed;
            case BOOLEAN -> typed.set("flag", plain);
            case STRING -> typed.set("text", bytes(plain));
            case NUMBER -> typed.set(plain.isIntegralNumber() ? "int64" : "float64", plain);
            default -> plain;
        };
    }
}
