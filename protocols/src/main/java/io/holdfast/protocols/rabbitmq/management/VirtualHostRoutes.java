package io.holdfast.protocols.rabbitmq.management;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.request.Page;
import io.holdfast.v1.DeclareNamespaceRequest;
import io.holdfast.v1.DeleteNamespaceRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ExchangeServiceGrpc;
import io.holdfast.v1.ListNamespacesRequest;
import io.holdfast.v1.QueueStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes below {@code /api/vhosts}. */
final class VirtualHostRoutes {
    private VirtualHostRoutes() {}

    /** Only the one of the path, if it has one. */
    static CompletableFuture<List<String>> all(ManagementCall call) {
        return call.all(
                        ExchangeServiceGrpc.getListNamespacesMethod(),
                        token -> ListNamespacesRequest.newBuilder()
                                .setPageToken(token)
                                .build(),
                        page -> new Page<String>(page.getNamesList(), page.getNextPageToken()))
                .thenApply(names -> {
                    if (!call.vhost().isEmpty() && !names.contains(call.vhost())) {
                        throw Refusal.of(ErrorReason.ERROR_REASON_NAMESPACE_NOT_FOUND, "vhost_not_found");
                    }
                    return call.vhost().isEmpty() ? names : List.of(call.vhost());
                });
    }

    static CompletableFuture<Response> list(ManagementCall call) {
        return all(call).thenCombine(QueueRoutes.all(call, true), (names, queues) -> {
            Map<String, List<QueueStatus>> byName = queues.stream()
                    .collect(Collectors.groupingBy(
                            one -> one.getQueue().getDeclaration().getNamespace()));
            return new ListQuery(call).list(names, name -> json(name, byName.getOrDefault(name, List.of())));
        });
    }

    static CompletableFuture<Response> get(ManagementCall call) {
        return all(call)
                .thenCompose(found -> QueueRoutes.all(call, true))
                .thenApply(queues -> new ListQuery(call).one(json(call.vhost(), queues)));
    }

    private static ObjectNode json(String name, List<QueueStatus> queues) {
        return Json.object().put("name", name).put("tracing", false).setAll(QueueRoutes.messages(queues));
    }

    static CompletableFuture<Response> put(ManagementCall call) {
        check(call.body());
        return ManagementCall.declared(all(call), () -> declare(call, call.vhost()));
    }

    static void check(JsonNode body) {
        String type = JsonBodies.text(
                body.path("default_queue_type"), JsonBodies.text(body.at("/metadata/default_queue_type"), "classic"));
        if (JsonBodies.flag(body, "tracing")
                || !Set.of("classic", "undefined", "").contains(type)) {
            throw Refusal.invalid("leave out tracing and default_queue_type: Holdfast's virtual hosts have neither");
        }
    }

    static CompletableFuture<?> declare(ManagementCall call, String name) {
        return call.api(
                ExchangeServiceGrpc.getDeclareNamespaceMethod(),
                DeclareNamespaceRequest.newBuilder().setName(name).build());
    }

    static CompletableFuture<Response> delete(ManagementCall call) {
        return all(call)
                .thenCompose(found -> call.api(
                        ExchangeServiceGrpc.getDeleteNamespaceMethod(),
                        DeleteNamespaceRequest.newBuilder()
                                .setName(call.vhost())
                                .build()))
                .thenApply(ok -> Json.NO_CONTENT);
    }
}
