package io.holdfast.protocols.schemas;

import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway;
import io.holdfast.node.gateway.JsonRoutes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Has the routes of the registry's REST API, and chooses the media type of each response. Any thread. */
public final class RegistryGateway implements JsonGateway {
    /** The largest schema fits even if JSON escapes each of its characters. */
    private static final int BODY_BYTES_MAX = 4 << 20;

    /** In the order of preference. The bodies are the same. */
    private static final List<String> MEDIA_TYPES = List.of(
            "application/vnd.schemaregistry.v1+json", "application/vnd.schemaregistry+json", "application/json");

    private final GatewayContext gateway;
    private final JsonRoutes<RegistryCall> routes = new JsonRoutes<>("");

    public RegistryGateway(GatewayContext gateway) {
        this.gateway = gateway;
        describe("", Map::of);
        describe("contexts", () -> List.of("."));
        describe("schemas/types", () -> List.of("AVRO", "PROTOBUF", "JSON"));
        describe("v1/metadata/version", () -> Map.of("version", gateway.version()));
        describe(
                "v1/metadata/id",
                () -> Map.of(
                        "scope",
                        Map.of(
                                "path",
                                List.of(),
                                "clusters",
                                Map.of("kafka-cluster", gateway.catalog().clusterId()))));

        routes.list(ListRoutes::schemas, "schemas");
        routes.add("GET", SchemaRoutes::byId, "schemas/ids/*");
        routes.add("GET", SchemaRoutes::textById, "schemas/ids/*/schema");
        routes.list(ListRoutes::subjectsOfId, "schemas/ids/*/subjects");
        routes.list(ListRoutes::versionsOfId, "schemas/ids/*/versions");

        routes.list(ListRoutes::subjects, "subjects");
        routes.add("POST", SchemaRoutes::lookUp, "subjects/*");
        routes.add("DELETE", SchemaRoutes::delete, "subjects/*", "subjects/*/versions/*");
        routes.add("GET", ListRoutes::versions, "subjects/*/versions");
        routes.add("POST", SchemaRoutes::register, "subjects/*/versions");
        routes.add("GET", SchemaRoutes::byVersion, "subjects/*/versions/*");
        routes.add("GET", SchemaRoutes::textByVersion, "subjects/*/versions/*/schema");
        routes.add("GET", ListRoutes::referrers, "subjects/*/versions/*/referencedby");
        routes.add(
                "POST",
                SchemaRoutes::check,
                "compatibility/subjects/*/versions",
                "compatibility/subjects/*/versions/*");

        routes.add("GET", SettingRoutes.CONFIG::get, "config", "config/*");
        routes.add("PUT", SettingRoutes::putConfig, "config", "config/*");
        routes.add("DELETE", SettingRoutes.CONFIG::delete, "config", "config/*");
        routes.add("GET", SettingRoutes.MODE::get, "mode", "mode/*");
        routes.add("PUT", SettingRoutes::putMode, "mode", "mode/*");
        routes.add("DELETE", SettingRoutes.MODE::delete, "mode", "mode/*");
    }

    /** Adds a fact about the server, which each user may read. */
    private void describe(String path, Supplier<Object> fact) {
        routes.add(
                "GET",
                call -> gateway.operations()
                        .admit(call.request().context())
                        .thenApply(ok -> JsonBodies.response(200, fact.get())),
                path);
    }

    @Override
    public int bodyBytesMax() {
        return BODY_BYTES_MAX;
    }

    @Override
    public CompletableFuture<Response> answer(Request request) {
        String accepted = request.header().apply("Accept");
        String type =
                MEDIA_TYPES.stream().filter(accepted::contains).findFirst().orElse(MEDIA_TYPES.get(0));
        return routes.answer(this, request, names -> new RegistryCall(gateway, request, names), this::unsupported)
                .exceptionally(ErrorCodes::response)
                .thenApply(response -> response.with("Content-Type", type));
    }

    /** Serializers ask for /associations, and stop after any other error than 404. */
    private Response unsupported() {
        return refusal(
                404,
                "Holdfast's schema registry does not have this route: use /subjects, /schemas, /compatibility, /config or /mode."
                        + " It has no contexts, rules, metadata, associations, exporters or GUIDs");
    }

    @Override
    public Response refusal(int status, String message) {
        return ErrorCodes.response(ErrorCodes.ofStatus(status), message).with("Content-Type", MEDIA_TYPES.get(0));
    }
}
