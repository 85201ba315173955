package io.holdfast.protocols.rabbitmq.management;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.net.PercentEscaper;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.request.Page;
import io.holdfast.v1.BindRequest;
import io.holdfast.v1.Binding;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ExchangeServiceGrpc;
import io.holdfast.v1.ListBindingsRequest;
import io.holdfast.v1.QueueStatus;
import io.holdfast.v1.UnbindRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes below {@code /api/bindings}, and the bindings of one queue or exchange. */
final class BindingRoutes {
    private static final PercentEscaper ESCAPER = new PercentEscaper("-_.", true);
    private static final int DIGEST_CHARACTERS = 16;

    private BindingRoutes() {}

    /** Without those of the default exchange. */
    static CompletableFuture<List<Binding>> all(ManagementCall call, ListBindingsRequest.Builder request) {
        return call.all(
                ExchangeServiceGrpc.getListBindingsMethod(),
                token -> request.setNamespace(call.vhost()).setPageToken(token).build(),
                page -> new Page<>(page.getBindingsList(), page.getNextPageToken()));
    }

    static CompletableFuture<Response> list(ManagementCall call) {
        return QueueRoutes.all(call, false)
                .thenCombine(
                        all(call, ListBindingsRequest.newBuilder()),
                        (queues, bindings) -> answer(call, queues, bindings));
    }

    static CompletableFuture<Response> toQueue(ManagementCall call) {
        String name = call.names().get(1);
        return QueueRoutes.find(call, call.vhost(), name)
                .thenCombine(
                        all(call, ListBindingsRequest.newBuilder().setQueue(name)),
                        (queue, bindings) -> answer(call, List.of(queue), bindings));
    }

    static CompletableFuture<Response> fromExchange(ManagementCall call) {
        String name = ExchangeRoutes.name(call);
        return name.isEmpty()
                ? QueueRoutes.all(call, false).thenApply(queues -> answer(call, queues, List.of()))
                : ofExchange(call, ListBindingsRequest.newBuilder().setSource(name));
    }

    static CompletableFuture<Response> toExchange(ManagementCall call) {
        return ofExchange(
                call, ListBindingsRequest.newBuilder().setExchange(call.names().get(1)));
    }

    static CompletableFuture<Response> between(ManagementCall call) {
        return ofExchange(call, ends(call));
    }

    private static CompletableFuture<Response> ofExchange(ManagementCall call, ListBindingsRequest.Builder request) {
        return ExchangeRoutes.find(call)
                .thenCompose(found -> all(call, request))
                .thenApply(bindings -> answer(call, List.of(), bindings));
    }

    private static ListBindingsRequest.Builder ends(ManagementCall call) {
        ListBindingsRequest.Builder request =
                ListBindingsRequest.newBuilder().setSource(call.names().get(1));
        return isQueue(call.names().get(2))
                ? request.setQueue(call.names().get(3))
                : request.setExchange(call.names().get(3));
    }

    private static boolean isQueue(String type) {
        return switch (type) {
            case "q", "queue" -> true;
            case "e", "exchange" -> false;
            default -> throw Refusal.invalid("bind a queue or an exchange");
        };
    }

    /** @param queues whose bindings to the default exchange are added */
    private static Response answer(ManagementCall call, List<QueueStatus> queues, List<Binding> bindings) {
        Stream<Binding> implied = queues.stream()
                .map(one -> one.getQueue().getDeclaration())
                .map(queue -> Binding.newBuilder()
                        .setNamespace(queue.getNamespace())
                        .setQueue(queue.getName())
                        .setKey(queue.getName())
                        .build());
        return new ListQuery(call)
                .list(
                        Stream.concat(implied, bindings.stream())
                                .sorted(Comparator.comparing(Binding::getNamespace)
                                        .thenComparing(Binding::getSource)
                                        .thenComparing(one -> one.hasQueue() ? one.getQueue() : one.getExchange())
                                        .thenComparing(Binding::getKey))
                                .toList(),
                        BindingRoutes::withKey);
    }

    static ObjectNode json(Binding binding) {
        return Json.object()
                .put("source", binding.getSource())
                .put("vhost", binding.getNamespace())
                .put("destination", binding.hasQueue() ? binding.getQueue() : binding.getExchange())
                .put("destination_type", binding.hasQueue() ? "queue" : "exchange")
                .put("routing_key", binding.getKey())
                .set("arguments", Json.of(binding.getArgumentsMap()));
    }

    private static ObjectNode withKey(Binding binding) {
        return json(binding).put("properties_key", propertiesKey(binding));
    }

    /** Names one of the bindings between two ends. */
    private static String propertiesKey(Binding binding) {
        String key = ESCAPER.escape(binding.getKey());
        if (binding.getArgumentsCount() == 0) {
            return key.isEmpty() ? "~" : key;
        }
        return key + "~"
                + Hashing.sha256()
                        .hashString(Json.of(binding.getArgumentsMap()).toString(), UTF_8)
                        .toString()
                        .substring(0, DIGEST_CHARACTERS);
    }

    private static CompletableFuture<Binding> find(ManagementCall call) {
        String key = call.names().get(4);
        return all(call, ends(call))
                .thenApply(bindings -> bindings.stream()
                        .filter(one -> propertiesKey(one).equals(key))
                        .findFirst()
                        .orElseThrow(() -> Refusal.of(
                                ErrorReason.ERROR_REASON_EXCHANGE_NOT_FOUND,
                                "take the properties_key from the list of bindings: none has this one")));
    }

    static CompletableFuture<Response> get(ManagementCall call) {
        return find(call).thenApply(binding -> new ListQuery(call).one(withKey(binding)));
    }

    static CompletableFuture<Response> delete(ManagementCall call) {
        return find(call)
                .thenCompose(binding -> call.api(
                        ExchangeServiceGrpc.getUnbindMethod(),
                        UnbindRequest.newBuilder().setBinding(binding).build()))
                .thenApply(ok -> Json.NO_CONTENT);
    }

    static CompletableFuture<Response> post(ManagementCall call) {
        String destination = call.names().get(3);
        Binding binding =
                parse(call.vhost(), ExchangeRoutes.name(call), call.names().get(2), destination, call.body());
        PercentEscaper segment = new PercentEscaper("-_.~", false);
        String location = segment.escape(destination) + "/" + segment.escape(propertiesKey(binding));
        return bind(call, binding).thenApply(ok -> new Response(201, ByteString.EMPTY, Map.of("Location", location)));
    }

    static Binding parse(String vhost, String source, String destinationType, String destination, JsonNode body) {
        Binding.Builder binding = Binding.newBuilder()
                .setNamespace(vhost)
                .setSource(source)
                .setKey(body.path("routing_key").asString(""))
                .putAllArguments(Json.table(body, "arguments"));
        return (isQueue(destinationType) ? binding.setQueue(destination) : binding.setExchange(destination)).build();
    }

    static CompletableFuture<?> bind(ManagementCall call, Binding binding) {
        return call.api(
                ExchangeServiceGrpc.getBindMethod(),
                BindRequest.newBuilder().setBinding(binding).build());
    }
}
