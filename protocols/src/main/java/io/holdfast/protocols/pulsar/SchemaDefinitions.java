package io.holdfast.protocols.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CaseFormat;
import com.google.common.base.Enums;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.v1.SchemaDefinition;
import io.holdfast.v1.SchemaFormat;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pulsar.common.api.proto.Schema;
import org.apache.pulsar.common.api.proto.ServerError;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Translates between the schemas of commands and the registry's format PULSAR. A key and a value each have their size before them. */
final class SchemaDefinitions {
    private SchemaDefinitions() {}

    /** Null for plain bytes, and for a consumer that takes any schema. */
    static @Nullable SchemaDefinition of(Schema schema) {
        if (schema.getType() == Schema.Type.None || schema.getType() == Schema.Type.AutoConsume) {
            return null;
        }
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put(
                        "type",
                        CaseFormat.UPPER_CAMEL.to(
                                CaseFormat.UPPER_UNDERSCORE, schema.getType().name()));
        ObjectNode properties = json.putObject("properties");
        schema.getPropertiesList().forEach(one -> properties.put(one.getKey(), one.getValue()));
        ByteBuffer data = ByteBuffer.wrap(schema.getSchemaData());
        if (schema.getType() == Schema.Type.KeyValue) {
            for (String part : List.of("key", "value")) {
                json.putObject(part)
                        .put("type", JsonBodies.text(properties.path(part + ".schema.type"), "BYTES"))
                        .put("schema", readSized(data));
            }
        } else {
            json.put("schema", readText(data, data.remaining()));
        }
        return SchemaDefinition.newBuilder()
                .setFormat(SchemaFormat.SCHEMA_FORMAT_PULSAR)
                .setText(json.toString())
                .build();
    }

    private static String readSized(ByteBuffer data) {
        if (data.remaining() < Integer.BYTES || data.getInt(data.position()) > data.remaining() - Integer.BYTES) {
            throw new PulsarError(ServerError.IncompatibleSchema, "send the whole schemas of the key and the value");
        }
        return readText(data, Math.max(0, data.getInt()));
    }

    private static String readText(ByteBuffer data, int size) {
        ByteString text = ByteString.copyFrom(data, size);
        if (!text.isValidUtf8()) {
            throw new PulsarError(ServerError.IncompatibleSchema, "send a schema whose definition is text in UTF-8");
        }
        return text.toStringUtf8();
    }

    /** The reverse of {@link #of}. */
    static void fill(Schema schema, SchemaDefinition definition) {
        if (definition.getFormat() != SchemaFormat.SCHEMA_FORMAT_PULSAR) {
            throw PulsarError.unsupported("other formats than PULSAR for the schemas of Pulsar's topics");
        }
        JsonNode json = JsonBodies.parse(definition.getTextBytes().toByteArray());
        String type = json.path("type").asString("");
        schema.setType(
                Enums.getIfPresent(Schema.Type.class, CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, type))
                        .toJavaUtil()
                        .orElseThrow(() -> PulsarError.unsupported("schemas of the type " + type)));
        schema.setSchemaData(
                schema.getType() == Schema.Type.KeyValue
                        ? Bytes.concat(sized(json.path("key")), sized(json.path("value")))
                        : data(json));
        json.path("properties")
                .forEachEntry((name, value) -> schema.addProperty().setKey(name).setValue(value.asString("")));
    }

    private static byte[] sized(JsonNode schema) {
        byte[] data = data(schema);
        return Bytes.concat(Ints.toByteArray(data.length), data);
    }

    private static byte[] data(JsonNode schema) {
        return schema.path("schema").asString("").getBytes(UTF_8);
    }
}
