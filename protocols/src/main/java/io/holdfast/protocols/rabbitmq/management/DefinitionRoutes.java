package io.holdfast.protocols.rabbitmq.management;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.protocols.rabbitmq.RabbitMqVersion;
import io.holdfast.v1.Binding;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ListBindingsRequest;
import io.holdfast.v1.QueueDeclaration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Exports and imports virtual hosts, exchanges, queues and bindings. */
final class DefinitionRoutes {
    private static final List<String> OF_ROUTING = List.of("policies", "parameters");
    private static final List<String> OF_ACCESS = List.of("users", "permissions", "topic_permissions");

    private DefinitionRoutes() {}

    static CompletableFuture<Response> get(ManagementCall call) {
        var vhosts = VirtualHostRoutes.all(call);
        var exchanges = ExchangeRoutes.all(call);
        var queues = QueueRoutes.all(call, false);
        var bindings = BindingRoutes.all(call, ListBindingsRequest.newBuilder());
        return CompletableFuture.allOf(vhosts, exchanges, queues, bindings).thenApply(ok -> {
            List<QueueDeclaration> shared = queues.join().stream()
                    .map(one -> one.getQueue().getDeclaration())
                    .filter(one -> !one.getExclusive())
                    .toList();
            Set<List<String>> exported = shared.stream()
                    .map(one -> List.of(one.getNamespace(), one.getName()))
                    .collect(Collectors.toSet());
            ObjectNode file = ClusterRoutes.versions(call).put("rabbit_version", RabbitMqVersion.REPORTED);
            OF_ROUTING.forEach(file::putArray);
            if (call.vhost().isEmpty()) {
                file.putPOJO(
                        "vhosts",
                        Json.lazily(vhosts.join(), name -> Json.object().put("name", name)));
            }
            file.putPOJO("queues", section(call, shared.stream(), QueueRoutes::json));
            file.putPOJO(
                    "exchanges",
                    section(
                            call,
                            exchanges.join().stream().filter(one -> !isPredefined(one.getName())),
                            ExchangeRoutes::json));
            file.putPOJO(
                    "bindings",
                    section(
                            call,
                            bindings.join().stream()
                                    .filter(one -> !one.hasQueue()
                                            || exported.contains(List.of(one.getNamespace(), one.getQueue()))),
                            BindingRoutes::json));
            return JsonBodies.response(200, file);
        });
    }

    private static <T> Iterable<ObjectNode> section(
            ManagementCall call, Stream<T> items, Function<T, ObjectNode> json) {
        return Json.lazily(
                items.toList(),
                one -> call.vhost().isEmpty()
                        ? json.apply(one)
                        : json.apply(one).without("vhost"));
    }

    private static boolean isPredefined(String name) {
        return name.isEmpty() || name.startsWith("amq.");
    }

    /** Reads the whole file before the first declaration, and stops at one that fails. The same file can be sent again. */
    static CompletableFuture<Response> post(ManagementCall call) {
        JsonNode file = call.body();
        OF_ROUTING.forEach(section -> checkEmpty(file, section));
        if (call.gateway().config().security().isEnforced()) {
            OF_ACCESS.forEach(section -> checkEmpty(file, section));
        }
        CompletableFuture<?> done = VirtualHostRoutes.all(call);
        for (Supplier<CompletableFuture<?>> step : steps(call, file)) {
            done = done.thenCompose(ok -> step.get());
        }
        return done.thenApply(ok -> Json.NO_CONTENT);
    }

    private static void checkEmpty(JsonNode file, String section) {
        if (!file.path(section).isEmpty()) {
            throw Refusal.invalid("give the file to `holdfast apply`, or remove its " + section
                    + ": this route cannot import them, and has changed nothing");
        }
    }

    private static List<Supplier<CompletableFuture<?>>> steps(ManagementCall call, JsonNode file) {
        Function<JsonNode, String> vhost = entry -> call.vhost().isEmpty() ? Json.text(entry, "vhost") : call.vhost();
        List<Supplier<CompletableFuture<?>>> steps = new ArrayList<>();
        for (JsonNode entry : call.vhost().isEmpty() ? entries(file, "vhosts") : List.<JsonNode>of()) {
            VirtualHostRoutes.check(entry);
            String name = Json.text(entry, "name");
            steps.add(() -> VirtualHostRoutes.declare(call, name));
        }
        for (JsonNode entry : entries(file, "exchanges")) {
            Exchange exchange = ExchangeRoutes.parse(vhost.apply(entry), Json.text(entry, "name"), entry);
            if (!isPredefined(exchange.getName())) {
                steps.add(() -> ExchangeRoutes.declare(call, exchange));
            }
        }
        for (JsonNode entry : entries(file, "queues")) {
            QueueDeclaration queue = QueueRoutes.parse(vhost.apply(entry), Json.text(entry, "name"), entry);
            if (!isPredefined(queue.getName())) {
                steps.add(() -> QueueRoutes.declare(call, queue));
            }
        }
        for (JsonNode entry : entries(file, "bindings")) {
            Binding binding = BindingRoutes.parse(
                    vhost.apply(entry),
                    Json.text(entry, "source"),
                    Json.text(entry, "destination_type"),
                    Json.text(entry, "destination"),
                    entry);
            if (!binding.getSource().isEmpty() && !(binding.hasQueue() && isPredefined(binding.getQueue()))) {
                steps.add(() -> BindingRoutes.bind(call, binding));
            }
        }
        return steps;
    }

    private static Iterable<JsonNode> entries(JsonNode file, String section) {
        if (file.hasNonNull(section) && !file.path(section).isArray()) {
            throw Refusal.invalid("set " + section + " to an array");
        }
        return file.path(section);
    }
}
