package io.holdfast.protocols.rabbitmq.management;

import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.gateway.NodeView;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * One request, and the calls of the node's API that it makes. Any thread.
 *
 * @param names the variable segments of its path. The first is a virtual host in most routes
 */
record ManagementCall(GatewayContext gateway, JsonGateway.Request request, List<String> names) {
    private static final int ITEMS_MAX = 50_000;

    /** Empty if the route covers all. */
    String vhost() {
        return names.isEmpty() ? "" : names.get(0);
    }

    String parameter(String name) {
        return request.query().getOrDefault(name, "");
    }

    boolean flag(String name) {
        return parameter(name).equals("true");
    }

    JsonNode body() {
        return JsonBodies.parse(request.body());
    }

    <Q, R> CompletableFuture<R> api(MethodDescriptor<Q, R> method, Q message) {
        return gateway.operations()
                .call(request.context().withDeadline(RequestContext.DEADLINE_DEFAULT), method, message)
                .thenApplyAsync(response -> response, gateway.executor());
    }

    /** Reads all pages of a list. */
    <Q, R, T> CompletableFuture<List<T>> all(
            MethodDescriptor<Q, R> method, Function<String, Q> withToken, Function<R, Page<T>> page) {
        return pages(token -> api(method, withToken.apply(token)).thenApply(page), "", new ArrayList<>());
    }

    private <T> CompletableFuture<List<T>> pages(
            Function<String, CompletableFuture<Page<T>>> read, String token, List<T> items) {
        return read.apply(token).thenCompose(page -> {
            items.addAll(page.items());
            if (items.size() > ITEMS_MAX) {
                throw Refusal.invalid("name a virtual host, or use Holdfast's own API: the list has more than "
                        + ITEMS_MAX + " items");
            }
            return page.nextToken().isEmpty()
                    ? CompletableFuture.completedFuture(items)
                    : pages(read, page.nextToken(), items);
        });
    }

    /** Answers 201 if the lookup fails, and otherwise 204. The declaration reports any cause other than a missing object. */
    static CompletableFuture<Response> declared(CompletableFuture<?> lookup, Supplier<CompletableFuture<?>> declare) {
        return lookup.handle((found, failure) -> failure == null ? Json.NO_CONTENT : Json.CREATED)
                .thenCompose(response -> declare.get().thenApply(ok -> response));
    }

    /** For a part of an answer that the caller may lack the permission for, or that a node does not give. */
    static <T> CompletableFuture<Optional<T>> ifKnown(CompletableFuture<T> part) {
        return part.handle((known, failure) -> Optional.ofNullable(known));
    }

    boolean mayDescribeCluster() {
        return gateway.catalog()
                .actions(request.context(), ResourceType.RESOURCE_TYPE_CLUSTER, "")
                .contains(Action.ACTION_DESCRIBE);
    }

    /** These lists cannot say that they are incomplete. A node that is known to be down has no clients. */
    void checkAnswered(List<Integer> missingNodes) {
        for (int id : missingNodes) {
            NodeView node = gateway.catalog().node(id);
            if (node != null && !node.isDown()) {
                throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again: node " + id + " does not answer");
            }
        }
    }
}
