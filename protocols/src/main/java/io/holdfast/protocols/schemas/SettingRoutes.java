package io.holdfast.protocols.schemas;

import com.google.common.base.Ascii;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.v1.GetSchemaSettingsRequest;
import io.holdfast.v1.SchemaCompatibility;
import io.holdfast.v1.SchemaError;
import io.holdfast.v1.SchemaMode;
import io.holdfast.v1.SchemaServiceGrpc;
import io.holdfast.v1.SchemaSettings;
import io.holdfast.v1.UpdateSchemaSettingsRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes /config and /mode. Each shows a part of the settings of the registry, or of a subject. */
enum SettingRoutes {
    CONFIG("compatibility level", ErrorCodes.NO_CONFIG),
    MODE("mode", ErrorCodes.NO_MODE);

    /** The level has one name in PUT, and another in GET. */
    private static final String PUT_LEVEL = "compatibility";

    private static final String GET_LEVEL = "compatibilityLevel";
    private static final String NORMALIZE = "normalize";

    private final String noun;
    private final int unsetCode;

    SettingRoutes(String noun, int unsetCode) {
        this.noun = noun;
        this.unsetCode = unsetCode;
    }

    CompletableFuture<Response> get(RegistryCall call) {
        GetSchemaSettingsRequest request =
                GetSchemaSettingsRequest.newBuilder().setSubject(call.subject()).build();
        return call.answer(SchemaServiceGrpc.getGetSchemaSettingsMethod(), request, response -> {
            if (!call.flag("defaultToGlobal")) {
                checkSet(call, response.getSettings(), unsetCode);
            }
            return json(response.getEffective(), GET_LEVEL);
        });
    }

    /** Answers with the values that applied before. */
    CompletableFuture<Response> delete(RegistryCall call) {
        UpdateSchemaSettingsRequest request = UpdateSchemaSettingsRequest.newBuilder()
                .setSubject(call.subject())
                .setClearConfig(this == CONFIG)
                .setClearMode(this == MODE)
                .build();
        return call.answer(SchemaServiceGrpc.getUpdateSchemaSettingsMethod(), request, response -> {
            checkSet(call, response.getPrevious(), SchemaError.SCHEMA_ERROR_SUBJECT_NOT_FOUND_VALUE);
            return json(
                    response.getEffective().toBuilder()
                            .mergeFrom(response.getPrevious())
                            .build(),
                    GET_LEVEL);
        });
    }

    private void checkSet(RegistryCall call, SchemaSettings settings, int code) {
        if (!call.subject().isEmpty() && json(settings, GET_LEVEL).isEmpty()) {
            throw ErrorCodes.refusal(code, "subject '" + call.subject() + "' has no " + noun + " of its own");
        }
    }

    static CompletableFuture<Response> putConfig(RegistryCall call) {
        JsonNode body = call.body();
        // A client may send back what it has read.
        String level = body.hasNonNull(PUT_LEVEL) ? PUT_LEVEL : GET_LEVEL;
        body.properties().stream()
                .map(Map.Entry::getKey)
                .filter(field -> !List.of(PUT_LEVEL, GET_LEVEL, NORMALIZE).contains(field))
                .forEach(field -> SchemaJson.checkUnused(body, field, ErrorCodes.INVALID_BODY));
        SchemaSettings.Builder settings = SchemaSettings.newBuilder();
        if (body.hasNonNull(level)) {
            settings.setCompatibilityValue(SchemaJson.constant(
                    level,
                    Ascii.toUpperCase(body.path(level).asString("")),
                    SchemaCompatibility.getDescriptor(),
                    ErrorCodes.INVALID_COMPATIBILITY));
        }
        if (body.hasNonNull(NORMALIZE)) {
            settings.setNormalize(JsonBodies.flag(body, NORMALIZE));
        }
        return CONFIG.put(call, settings.build());
    }

    static CompletableFuture<Response> putMode(RegistryCall call) {
        int mode = SchemaJson.constant(
                "mode",
                Ascii.toUpperCase(call.body().path("mode").asString("")),
                SchemaMode.getDescriptor(),
                ErrorCodes.INVALID_MODE);
        return MODE.put(call, SchemaSettings.newBuilder().setModeValue(mode).build());
    }

    private CompletableFuture<Response> put(RegistryCall call, SchemaSettings settings) {
        UpdateSchemaSettingsRequest request = UpdateSchemaSettingsRequest.newBuilder()
                .setSubject(call.subject())
                .setSettings(settings)
                .setForce(call.flag("force"))
                .build();
        return call.answer(
                SchemaServiceGrpc.getUpdateSchemaSettingsMethod(),
                request,
                response -> json(response.getEffective(), PUT_LEVEL));
    }

    /** The fields of this part that are set. */
    private ObjectNode json(SchemaSettings settings, String level) {
        ObjectNode json = SchemaJson.object();
        if (this == MODE) {
            return settings.getModeValue() == 0
                    ? json
                    : json.put("mode", SchemaJson.name(settings.getMode().getValueDescriptor()));
        }
        if (settings.getCompatibilityValue() != 0) {
            json.put(level, SchemaJson.name(settings.getCompatibility().getValueDescriptor()));
        }
        return settings.hasNormalize() ? json.put(NORMALIZE, settings.getNormalize()) : json;
    }
}
