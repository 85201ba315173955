package io.holdfast.protocols.rabbitmq.management;

import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.request.Page;
import io.holdfast.protocols.rabbitmq.ExchangeTypes;
import io.holdfast.v1.DeclareExchangeRequest;
import io.holdfast.v1.DeleteExchangeRequest;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ExchangeServiceGrpc;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.GetExchangeRequest;
import io.holdfast.v1.GetExchangeResponse;
import io.holdfast.v1.ListExchangesRequest;
import io.holdfast.v1.PublishToExchangeRequest;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes below {@code /api/exchanges}. */
final class ExchangeRoutes {
    private ExchangeRoutes() {}

    /** With the default exchanges. */
    static CompletableFuture<List<Exchange>> all(ManagementCall call) {
        return call.all(
                        ExchangeServiceGrpc.getListExchangesMethod(),
                        token -> ListExchangesRequest.newBuilder()
                                .setNamespace(call.vhost())
                                .setPageToken(token)
                                .build(),
                        page -> new Page<>(page.getExchangesList(), page.getNextPageToken()))
                .thenCombine(
                        VirtualHostRoutes.all(call),
                        (named, vhosts) -> Stream.concat(vhosts.stream().map(ExchangeRoutes::defaultOf), named.stream())
                                .sorted(Comparator.comparing(Exchange::getNamespace))
                                .toList());
    }

    private static Exchange defaultOf(String vhost) {
        return Exchange.newBuilder()
                .setNamespace(vhost)
                .setType(ExchangeType.EXCHANGE_TYPE_DIRECT)
                .setDurable(true)
                .build();
    }

    /** The exchange that the path names. */
    static String name(ManagementCall call) {
        return call.names().get(1).equals("amq.default") ? "" : call.names().get(1);
    }

    static CompletableFuture<Exchange> find(ManagementCall call) {
        return name(call).isEmpty()
                ? VirtualHostRoutes.all(call).thenApply(found -> defaultOf(call.vhost()))
                : call.api(
                                ExchangeServiceGrpc.getGetExchangeMethod(),
                                GetExchangeRequest.newBuilder()
                                        .setNamespace(call.vhost())
                                        .setName(name(call))
                                        .build())
                        .thenApply(GetExchangeResponse::getExchange);
    }

    static CompletableFuture<Response> list(ManagementCall call) {
        return all(call).thenApply(all -> new ListQuery(call).list(all, ExchangeRoutes::json));
    }

    static CompletableFuture<Response> get(ManagementCall call) {
        return find(call).thenApply(exchange -> new ListQuery(call).one(json(exchange)));
    }

    static ObjectNode json(Exchange exchange) {
        return Json.object()
                .put("name", exchange.getName())
                .put("vhost", exchange.getNamespace())
                .put("type", ExchangeTypes.name(exchange))
                .put("durable", exchange.getDurable())
                .put("auto_delete", exchange.getAutoDelete())
                .put("internal", exchange.getInternal())
                .set("arguments", Json.of(ExchangeTypes.arguments(exchange)));
    }

    static CompletableFuture<Response> put(ManagementCall call) {
        Exchange exchange = parse(call.vhost(), name(call), call.body());
        return ManagementCall.declared(find(call), () -> declare(call, exchange));
    }

    static Exchange parse(String vhost, String name, JsonNode body) {
        return ExchangeTypes.of(
                        JsonBodies.text(body.path("type"), "direct"), Json.table(body, "arguments"), Refusal::invalid)
                .setNamespace(vhost)
                .setName(name)
                .setDurable(JsonBodies.flag(body, "durable"))
                .setAutoDelete(JsonBodies.flag(body, "auto_delete"))
                .setInternal(JsonBodies.flag(body, "internal"))
                .build();
    }

    static CompletableFuture<?> declare(ManagementCall call, Exchange exchange) {
        return call.api(
                ExchangeServiceGrpc.getDeclareExchangeMethod(),
                DeclareExchangeRequest.newBuilder().setExchange(exchange).build());
    }

    static CompletableFuture<Response> delete(ManagementCall call) {
        DeleteExchangeRequest request = DeleteExchangeRequest.newBuilder()
                .setNamespace(call.vhost())
                .setName(name(call))
                .setIfUnused(call.flag("if-unused"))
                .build();
        return find(call)
                .thenCompose(found -> call.api(ExchangeServiceGrpc.getDeleteExchangeMethod(), request))
                .thenApply(ok -> Json.NO_CONTENT);
    }

    static CompletableFuture<Response> publish(ManagementCall call) {
        JsonNode body = call.body();
        JsonNode properties = body.path("properties");
        PublishToExchangeRequest.Builder request = PublishToExchangeRequest.newBuilder()
                .setNamespace(call.vhost())
                .setExchange(name(call))
                .setRoutingKey(Json.text(body, "routing_key"))
                .setBody(payload(body))
                .putAllHeaders(Json.table(properties, "headers"));
        properties.properties().stream()
                .filter(one ->
                        !one.getKey().equals("headers") && !one.getValue().isNull())
                .forEach(one -> request.putProperties(
                        one.getKey().replace('_', '-'), one.getValue().asString("")));
        return call.api(ExchangeServiceGrpc.getPublishToExchangeMethod(), request.build())
                .thenApply(result -> JsonBodies.response(200, Json.object().put("routed", result.getRouted())));
    }

    private static ByteString payload(JsonNode body) {
        String text = Json.text(body, "payload");
        try {
            return switch (Json.text(body, "payload_encoding")) {
                case "string" -> ByteString.copyFromUtf8(text);
                case "base64" ->
                    ByteString.copyFrom(
                            Base64.getDecoder().decode(CharMatcher.whitespace().removeFrom(text)));
                default -> throw Refusal.invalid("set payload_encoding to string or base64");
            };
        } catch (IllegalArgumentException e) {
            throw Refusal.invalid("not_base64: correct the payload");
        }
    }
}
