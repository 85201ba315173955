package io.holdfast.protocols.rabbitmq.management;

import com.google.common.collect.Lists;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Page;
import io.holdfast.v1.DeclareQueueRequest;
import io.holdfast.v1.DeleteQueueRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ExchangeServiceGrpc;
import io.holdfast.v1.GetQueueRequest;
import io.holdfast.v1.GetQueueResponse;
import io.holdfast.v1.ListQueuesRequest;
import io.holdfast.v1.PurgeQueueRequest;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.QueueStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes below {@code /api/queues}. */
final class QueueRoutes {
    private static final int COUNTED_AT_ONCE = 100;

    private QueueRoutes() {}

    static CompletableFuture<List<QueueStatus>> all(ManagementCall call, boolean withCounts) {
        return call.all(
                ExchangeServiceGrpc.getListQueuesMethod(),
                token -> ListQueuesRequest.newBuilder()
                        .setNamespace(call.vhost())
                        .setWithCounts(withCounts)
                        .setPageToken(token)
                        .build(),
                page -> new Page<>(page.getQueuesList(), page.getNextPageToken()));
    }

    static CompletableFuture<QueueStatus> find(ManagementCall call, String vhost, String name) {
        return call.api(
                        ExchangeServiceGrpc.getGetQueueMethod(),
                        GetQueueRequest.newBuilder()
                                .setNamespace(vhost)
                                .setName(name)
                                .build())
                .thenApply(GetQueueResponse::getQueue);
    }

    static CompletableFuture<Response> list(ManagementCall call) {
        ListQuery query = new ListQuery(call);
        return all(call, !query.hasFilter())
                .thenCompose(all -> (query.hasFilter()
                                ? countWanted(call, all, query)
                                : CompletableFuture.completedFuture(all))
                        .thenCombine(
                                QueueRates.of(call, ""),
                                (wanted, rates) -> query.filtered(wanted, all.size(), queue -> json(queue, rates))));
    }

    private static CompletableFuture<List<QueueStatus>> countWanted(
            ManagementCall call, List<QueueStatus> all, ListQuery query) {
        List<QueueDeclaration> wanted = all.stream()
                .map(one -> one.getQueue().getDeclaration())
                .filter(one -> query.wants(one.getName()))
                .toList();
        List<QueueStatus> counted = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (List<QueueDeclaration> some : Lists.partition(wanted, COUNTED_AT_ONCE)) {
            done = done.thenCompose(ok -> GrpcFutures.all(some.stream()
                            .map(one -> countUnlessDeleted(call, one))
                            .toList()))
                    .thenAccept(found -> found.forEach(counted::addAll));
        }
        return done.thenApply(ok -> counted);
    }

    private static CompletableFuture<List<QueueStatus>> countUnlessDeleted(
            ManagementCall call, QueueDeclaration queue) {
        return count(call, queue.getNamespace(), queue.getName())
                .thenApply(List::of)
                .exceptionally(failure -> {
                    if (Errors.refusal(failure).reason() != ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND) {
                        throw Errors.refusal(failure);
                    }
                    return List.of();
                });
    }

    /** Autoscalers read a missing count as 0, so they get an error instead. */
    private static CompletableFuture<QueueStatus> count(ManagementCall call, String vhost, String name) {
        return find(call, vhost, name).thenApply(queue -> {
            if (!queue.hasCounts()) {
                throw Errors.refusal(queue.getError());
            }
            return queue;
        });
    }

    static CompletableFuture<Response> get(ManagementCall call) {
        String name = call.names().get(1);
        return count(call, call.vhost(), name)
                .thenCompose(queue -> QueueRates.of(call, queue.getQueue())
                        .thenCombine(ClientRoutes.consumersIfKnown(call, name), (rates, consumers) -> {
                            ObjectNode object = json(queue, rates);
                            consumers.ifPresent(known ->
                                    object.putPOJO("consumer_details", Json.lazily(known, ClientRoutes::json)));
                            return new ListQuery(call).one(object);
                        }));
    }

    static CompletableFuture<Response> put(ManagementCall call) {
        QueueDeclaration queue = parse(call.vhost(), call.names().get(1), call.body());
        return ManagementCall.declared(find(call, call.vhost(), queue.getName()), () -> declare(call, queue));
    }

    static QueueDeclaration parse(String vhost, String name, JsonNode body) {
        return QueueDeclaration.newBuilder()
                .setNamespace(vhost)
                .setName(name)
                .setDurable(JsonBodies.flag(body, "durable"))
                .setAutoDelete(JsonBodies.flag(body, "auto_delete"))
                .putAllArguments(Json.table(body, "arguments"))
                .build();
    }

    static CompletableFuture<?> declare(ManagementCall call, QueueDeclaration queue) {
        return call.api(
                ExchangeServiceGrpc.getDeclareQueueMethod(),
                DeclareQueueRequest.newBuilder().setDeclaration(queue).build());
    }

    static CompletableFuture<Response> delete(ManagementCall call) {
        DeleteQueueRequest request = DeleteQueueRequest.newBuilder()
                .setNamespace(call.vhost())
                .setName(call.names().get(1))
                .setIfEmpty(call.flag("if-empty"))
                .setIfUnused(call.flag("if-unused"))
                .build();
        return find(call, call.vhost(), request.getName())
                .thenCompose(found -> call.api(ExchangeServiceGrpc.getDeleteQueueMethod(), request))
                .thenApply(ok -> Json.NO_CONTENT);
    }

    static CompletableFuture<Response> purge(ManagementCall call) {
        return call.api(
                        ExchangeServiceGrpc.getPurgeQueueMethod(),
                        PurgeQueueRequest.newBuilder()
                                .setNamespace(call.vhost())
                                .setName(call.names().get(1))
                                .build())
                .thenApply(ok -> Json.NO_CONTENT);
    }

    static ObjectNode json(QueueDeclaration queue) {
        return Json.object()
                .put("name", queue.getName())
                .put("vhost", queue.getNamespace())
                .put("durable", queue.getDurable())
                .put("auto_delete", queue.getAutoDelete())
                .set("arguments", Json.of(queue.getArgumentsMap()));
    }

    private static ObjectNode json(QueueStatus status, QueueRates rates) {
        QueueDeclaration queue = status.getQueue().getDeclaration();
        ObjectNode object = json(queue)
                .put("exclusive", queue.getExclusive())
                .put("state", status.hasCounts() ? "running" : "down");
        object.put("type", object.at("/arguments/x-queue-type").asString("classic"));
        if (status.hasCounts()) {
            object.put("consumers", status.getCounts().getConsumers());
        }
        rates.addTo(object, List.of(status));
        return object.setAll(messages(List.of(status)));
    }

    /** The sums of their messages; empty if those of one queue are unknown. */
    static ObjectNode messages(List<QueueStatus> queues) {
        long ready =
                queues.stream().mapToLong(one -> one.getCounts().getReady()).sum();
        long held = queues.stream().mapToLong(one -> one.getCounts().getHeld()).sum();
        return queues.stream().allMatch(QueueStatus::hasCounts)
                ? Json.object()
                        .put("messages", ready + held)
                        .put("messages_ready", ready)
                        .put("messages_unacknowledged", held)
                : Json.object();
    }
}
