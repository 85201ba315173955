package io.holdfast.protocols.schemas;

import com.google.protobuf.ByteString;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.v1.CheckSchemaRequest;
import io.holdfast.v1.DeleteSchemasRequest;
import io.holdfast.v1.GetSchemaRequest;
import io.holdfast.v1.LookUpSchemaRequest;
import io.holdfast.v1.RegisterSchemaRequest;
import io.holdfast.v1.SchemaIncompatibility;
import io.holdfast.v1.SchemaServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes that register, find, check and delete schemas. */
final class SchemaRoutes {
    private SchemaRoutes() {}

    static CompletableFuture<Response> register(RegistryCall call) {
        JsonNode body = call.body();
        RegisterSchemaRequest request = RegisterSchemaRequest.newBuilder()
                .setSubject(call.subject())
                .setDefinition(SchemaJson.definition(body))
                .setNormalize(call.flag("normalize"))
                .setId(SchemaJson.number(body, "id"))
                .setVersion(SchemaJson.number(body, "version"))
                .build();
        // Only the id: a client would cache a returned text in place of the descriptor that it has sent.
        return call.answer(
                SchemaServiceGrpc.getRegisterSchemaMethod(),
                request,
                response -> Map.of("id", response.getSchema().getId()));
    }

    static CompletableFuture<Response> lookUp(RegistryCall call) {
        LookUpSchemaRequest request = LookUpSchemaRequest.newBuilder()
                .setSubject(call.subject())
                .setDefinition(SchemaJson.definition(call.body()))
                .setNormalize(call.flag("normalize"))
                .setIncludeDeleted(call.flag("deleted"))
                .setView(call.view())
                .build();
        return call.answer(
                SchemaServiceGrpc.getLookUpSchemaMethod(), request, response -> SchemaJson.of(response.getSchema()));
    }

    static CompletableFuture<Response> check(RegistryCall call) {
        CheckSchemaRequest.Builder request = CheckSchemaRequest.newBuilder()
                .setSubject(call.subject())
                .setDefinition(SchemaJson.definition(call.body()));
        if (call.hasVersion()) {
            request.setVersion(call.version());
        }
        return call.answer(SchemaServiceGrpc.getCheckSchemaMethod(), request.build(), response -> {
            List<String> messages = response.getIncompatibilitiesList().stream()
                    .map(SchemaIncompatibility::getMessage)
                    .toList();
            ObjectNode json = SchemaJson.object().put("is_compatible", messages.isEmpty());
            return call.flag("verbose") ? json.putPOJO("messages", messages) : json;
        });
    }

    static CompletableFuture<Response> byId(RegistryCall call) {
        return call.answer(SchemaServiceGrpc.getGetSchemaMethod(), idRequest(call), response -> {
            ObjectNode json = SchemaJson.of(response.getSchema().getDefinition());
            return call.flag("fetchMaxId") ? json.put("maxId", response.getHighestId()) : json;
        });
    }

    static CompletableFuture<Response> textById(RegistryCall call) {
        return text(call, idRequest(call));
    }

    /** Ignores the parameter {@code subject}. A deserializer derives it from its topic, to which the record may have been copied. */
    private static GetSchemaRequest idRequest(RegistryCall call) {
        return GetSchemaRequest.newBuilder()
                .setId(call.id())
                .setView(call.view())
                .build();
    }

    static CompletableFuture<Response> byVersion(RegistryCall call) {
        return call.answer(
                SchemaServiceGrpc.getGetSchemaMethod(),
                versionRequest(call),
                response -> SchemaJson.of(response.getSchema()));
    }

    static CompletableFuture<Response> textByVersion(RegistryCall call) {
        return text(call, versionRequest(call));
    }

    private static GetSchemaRequest versionRequest(RegistryCall call) {
        return GetSchemaRequest.newBuilder()
                .setSubject(call.subject())
                .setVersion(call.version())
                .setIncludeDeleted(call.flag("deleted"))
                .setView(call.view())
                .build();
    }

    private static CompletableFuture<Response> text(RegistryCall call, GetSchemaRequest request) {
        return call.api(SchemaServiceGrpc.getGetSchemaMethod(), request)
                .thenApply(response -> new Response(
                        200,
                        ByteString.copyFromUtf8(
                                response.getSchema().getDefinition().getText()),
                        Map.of()));
    }

    static CompletableFuture<Response> delete(RegistryCall call) {
        DeleteSchemasRequest.Builder request =
                DeleteSchemasRequest.newBuilder().setSubject(call.subject()).setPermanent(call.flag("permanent"));
        if (call.hasVersion()) {
            request.setVersion(call.version());
        }
        return call.answer(
                SchemaServiceGrpc.getDeleteSchemasMethod(),
                request.build(),
                response -> call.hasVersion() ? response.getVersions(0) : response.getVersionsList());
    }
}
