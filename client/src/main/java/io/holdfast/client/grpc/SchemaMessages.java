package io.holdfast.client.grpc;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ResolvedSchema;
import io.holdfast.client.SchemaCompatibility;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.client.SchemaMode;
import io.holdfast.client.SchemaReference;
import io.holdfast.client.SchemaSettings;
import io.holdfast.client.SchemaVersion;
import io.holdfast.client.WriteOutcome;
import io.holdfast.v1.GetSchemaResponse;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts schemas between the client's types and the messages of the API. */
public final class SchemaMessages {
    private static final String FORMAT = "SCHEMA_FORMAT_";
    private static final String COMPATIBILITY = "SCHEMA_COMPATIBILITY_";
    private static final String MODE = "SCHEMA_MODE_";

    private SchemaMessages() {}

    public static io.holdfast.v1.SchemaDefinition toProto(SchemaDefinition definition) {
        io.holdfast.v1.SchemaDefinition.Builder message = io.holdfast.v1.SchemaDefinition.newBuilder()
                .setFormat(io.holdfast.v1.SchemaFormat.valueOf(FORMAT + definition.format()))
                .setText(definition.text());
        for (SchemaReference one : definition.references()) {
            message.addReferencesBuilder()
                    .setName(one.name())
                    .setSubject(one.subject())
                    .setVersion(one.version());
        }
        return message.build();
    }

    public static io.holdfast.v1.SchemaSettings toProto(SchemaSettings settings) {
        io.holdfast.v1.SchemaSettings.Builder message = io.holdfast.v1.SchemaSettings.newBuilder();
        if (settings.compatibility() != null) {
            message.setCompatibility(
                    io.holdfast.v1.SchemaCompatibility.valueOf(COMPATIBILITY + settings.compatibility()));
        }
        if (settings.normalize() != null) {
            message.setNormalize(settings.normalize());
        }
        if (settings.mode() != null) {
            message.setMode(io.holdfast.v1.SchemaMode.valueOf(MODE + settings.mode()));
        }
        return message.build();
    }

    public static SchemaVersion fromProto(io.holdfast.v1.SchemaVersion version) {
        io.holdfast.v1.SchemaDefinition definition = version.getDefinition();
        List<SchemaReference> references = definition.getReferencesList().stream()
                .map(one -> new SchemaReference(one.getName(), one.getSubject(), one.getVersion()))
                .toList();
        SchemaFormat format = constant(SchemaFormat.class, FORMAT, definition.getFormat());
        return new SchemaVersion(
                version.getSubject(),
                version.getVersion(),
                version.getId(),
                new SchemaDefinition(format, definition.getText(), references),
                version.getDeleted());
    }

    public static SchemaSettings fromProto(io.holdfast.v1.SchemaSettings settings) {
        return new SchemaSettings(
                settings.getCompatibilityValue() == 0
                        ? null
                        : constant(SchemaCompatibility.class, COMPATIBILITY, settings.getCompatibility()),
                settings.hasNormalize() ? settings.getNormalize() : null,
                settings.getModeValue() == 0 ? null : constant(SchemaMode.class, MODE, settings.getMode()));
    }

    public static ResolvedSchema resolved(GetSchemaResponse response) {
        Map<String, String> references = new LinkedHashMap<>();
        response.getResolvedReferencesList().forEach(one -> references.put(one.getName(), one.getText()));
        return new ResolvedSchema(fromProto(response.getSchema()), Collections.unmodifiableMap(references));
    }

    private static <E extends Enum<E>> E constant(Class<E> type, String prefix, Enum<?> sent) {
        return EnumSet.allOf(type).stream()
                .filter(one -> sent.name().equals(prefix + one.name()))
                .findFirst()
                .orElseThrow(() -> new HoldfastException(
                        ErrorReason.OTHER,
                        WriteOutcome.UNKNOWN,
                        "upgrade the client: the node has sent an unknown " + type.getSimpleName()));
    }
}
