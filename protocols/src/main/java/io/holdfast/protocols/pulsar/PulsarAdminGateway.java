package io.holdfast.protocols.pulsar;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway;
import io.holdfast.node.gateway.JsonRoutes;
import io.holdfast.node.request.Errors;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.ServerError;
import tools.jackson.databind.JsonNode;

/** Serves the part of Pulsar's admin API that applications use. Tenants and namespaces are only parts of the names of topics. Any thread. */
public final class PulsarAdminGateway implements JsonGateway {
    private static final int BODY_BYTES_MAX = 64 << 10;

    /** These fields of a new namespace only say where Pulsar serves it. */
    private static final Set<String> PLACEMENT = Set.of("bundles", "replication_clusters", "allowed_clusters");

    private final GatewayContext gateway;
    private final JsonRoutes<AdminCall> routes = new JsonRoutes<>("admin/v2/");

    public PulsarAdminGateway(GatewayContext gateway) {
        this.gateway = gateway;
        Response healthy = new Response(200, ByteString.copyFromUtf8("ok"), Map.of("Content-Type", "text/plain"));
        routes.add("GET", call -> gateway.catalog().refreshed().thenApply(ok -> healthy), "brokers/health");
        routes.add("GET", call -> CompletableFuture.completedFuture(list(Stream.of("standalone"))), "clusters");
        routes.list(
                call -> namespaces(call).thenApply(all -> list(all.map(one -> one.substring(0, one.indexOf('/'))))),
                "tenants");
        routes.list(
                call -> namespaces(call)
                        .thenApply(all -> list(
                                all.filter(one -> one.startsWith(call.names().get(0) + "/")))),
                "namespaces/*");
        routes.add("PUT", call -> CompletableFuture.completedFuture(AdminCall.DONE), "tenants/*");
        routes.add("PUT", PulsarAdminGateway::createNamespace, "namespaces/*/*");
        routes.list(
                call -> topics(call).thenApply(PulsarAdminGateway::list), "persistent/*/*", "namespaces/*/*/topics");
        routes.list(
                call -> topics(call)
                        .thenApply(all ->
                                list(all.filter(one -> one.index() == 0).map(one -> one.withIndex(PulsarName.WHOLE)))),
                "persistent/*/*/partitioned");
        routes.add(
                "GET",
                call -> CompletableFuture.completedFuture(list(Stream.empty())),
                "non-persistent/*/*",
                "non-persistent/*/*/partitioned");
        AdminTopicCalls.addTo(routes);
    }

    private CompletableFuture<Stream<String>> namespaces(AdminCall call) {
        return gateway.catalog()
                .refreshed()
                .thenApplyAsync(
                        ok -> Stream.concat(
                                Stream.of(PulsarName.DEFAULT_NAMESPACE),
                                gateway.catalog()
                                        .topics(call.context())
                                        .flatMap(topic -> PulsarTopics.name(topic).stream())
                                        .map(PulsarName::namespace)),
                        gateway.executor());
    }

    private CompletableFuture<Stream<PulsarName>> topics(AdminCall call) {
        return new PulsarTopics(gateway).list(call.context(), call.namespace()).thenApply(List::stream);
    }

    private static Response list(Stream<?> names) {
        return JsonBodies.response(
                200, names.map(Object::toString).distinct().sorted().toList());
    }

    /** Tools send all policies, and leave those that are not set empty, false or below 1. */
    private static CompletableFuture<Response> createNamespace(AdminCall call) {
        call.json().forEachEntry((name, policy) -> {
            if (!PLACEMENT.contains(name) && (policy.asLong(0) > 0 || hasValues(policy))) {
                throw PulsarError.unsupported("policies of namespaces, such as " + name);
            }
        });
        return CompletableFuture.completedFuture(AdminCall.DONE);
    }

    private static boolean hasValues(JsonNode container) {
        return container.valueStream().anyMatch(one -> one.isValueNode() ? !one.isNull() : hasValues(one));
    }

    @Override
    public int bodyBytesMax() {
        return BODY_BYTES_MAX;
    }

    @Override
    public CompletableFuture<Response> answer(Request request) {
        return gateway.operations()
                .admit(request.context())
                .thenComposeAsync(
                        ok -> routes.answer(
                                this, request, names -> new AdminCall(gateway, request, names), () -> error(405, "")),
                        gateway.executor())
                .thenApply(response -> response.status() == 405 ? unsupported(request, response) : response)
                .exceptionally(failure -> {
                    if (FutureFailures.of(failure) instanceof PulsarError own) {
                        return error(own.code() == ServerError.TopicNotFound ? 404 : 412, own.text());
                    }
                    throw Errors.refusal(failure);
                });
    }

    /** Programs would take 404 for a missing topic. */
    private static Response unsupported(Request request, Response refused) {
        return error(
                        405,
                        "Holdfast does not support " + request.method() + " /" + String.join("/", request.path())
                                + " of Pulsar's admin API: use the holdfast command")
                .with("Allow", refused.headers().getOrDefault("Allow", ""));
    }

    /** Pulsar answers an invalid value with 412. */
    @Override
    public Response refusal(int status, String message) {
        return error(status == 400 ? 412 : status, message);
    }

    static Response error(int status, String reason) {
        return JsonBodies.response(status, Map.of("reason", reason));
    }
}
