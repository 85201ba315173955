package io.holdfast.protocols.rabbitmq.management;

import com.google.common.base.Splitter;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.JsonGateway;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the route of a request to RabbitMQ's management API. Any thread. */
public final class ManagementGateway implements JsonGateway {
    private static final int BODY_BYTES_MAX = 4 << 20;
    /** Lists have no pages in this API, so each request for one can occupy much of the heap. */
    private static final int LISTS_AT_ONCE_MAX = 16;

    private static final Map<String, String> ALTERNATIVES = Map.of(
            "users",
            "use `holdfast user`",
            "permissions",
            "use `holdfast permission`",
            "policies",
            "give the policies to `holdfast apply`",
            "channels",
            "use /api/connections and /api/consumers",
            "queues",
            "to read messages, use AMQP or `holdfast queue peek`");

    private final GatewayContext gateway;
    private final Semaphore lists = new Semaphore(LISTS_AT_ONCE_MAX);
    private final List<Route> routes = new ArrayList<>();

    /** @param pattern the segments of the path; {@code *} stands for a name */
    private record Route(
            String method, List<String> pattern, Function<ManagementCall, CompletableFuture<Response>> handler) {
        boolean matches(List<String> path) {
            return path.size() == pattern.size()
                    && IntStream.range(0, path.size())
                            .allMatch(i -> pattern.get(i).equals("*")
                                    ? !path.get(i).isEmpty() || isExchange(i)
                                    : pattern.get(i).equals(path.get(i)));
        }

        /** Only the default exchange has an empty name. */
        private boolean isExchange(int segment) {
            return segment == 3 && pattern.get(1).equals("exchanges");
        }

        List<String> names(List<String> path) {
            return IntStream.range(0, path.size())
                    .filter(i -> pattern.get(i).equals("*"))
                    .mapToObj(path::get)
                    .toList();
        }
    }

    public ManagementGateway(GatewayContext gateway) {
        this.gateway = gateway;
        list(ClusterRoutes::overview, "overview");
        add("GET", ClusterRoutes::name, "cluster-name");
        add("GET", ClusterRoutes::user, "whoami");
        add("GET", ClusterRoutes::nodes, "nodes");

        add("GET", HealthRoutes::alive, "aliveness-test/*");
        add(
                "GET",
                HealthRoutes::ready,
                "healthchecks/node",
                "health/checks/virtual-hosts",
                "health/checks/is-in-service",
                "health/checks/ready-to-serve-clients");
        add("GET", HealthRoutes::alarms, "health/checks/alarms");
        add("GET", HealthRoutes::localAlarms, "health/checks/local-alarms");
        add(
                "GET",
                HealthRoutes::quorum,
                "health/checks/node-is-quorum-critical",
                "health/checks/node-is-mirror-sync-critical");
        add("GET", HealthRoutes::port, "health/checks/port-listener/*");
        add("GET", HealthRoutes::protocol, "health/checks/protocol-listener/*");

        list(VirtualHostRoutes::list, "vhosts");
        list(VirtualHostRoutes::get, "vhosts/*");
        add("PUT", VirtualHostRoutes::put, "vhosts/*");
        add("DELETE", VirtualHostRoutes::delete, "vhosts/*");

        list(QueueRoutes::list, "queues", "queues/*");
        add("GET", QueueRoutes::get, "queues/*/*");
        add("PUT", QueueRoutes::put, "queues/*/*");
        add("DELETE", QueueRoutes::delete, "queues/*/*");
        add("DELETE", QueueRoutes::purge, "queues/*/*/contents");

        list(ExchangeRoutes::list, "exchanges", "exchanges/*");
        add("GET", ExchangeRoutes::get, "exchanges/*/*");
        add("PUT", ExchangeRoutes::put, "exchanges/*/*");
        add("DELETE", ExchangeRoutes::delete, "exchanges/*/*");
        add("POST", ExchangeRoutes::publish, "exchanges/*/*/publish");

        list(BindingRoutes::list, "bindings", "bindings/*");
        list(BindingRoutes::toQueue, "queues/*/*/bindings");
        list(BindingRoutes::fromExchange, "exchanges/*/*/bindings/source");
        list(BindingRoutes::toExchange, "exchanges/*/*/bindings/destination");
        list(BindingRoutes::between, "bindings/*/e/*/*/*");
        add("POST", BindingRoutes::post, "bindings/*/e/*/*/*");
        add("GET", BindingRoutes::get, "bindings/*/e/*/*/*/*");
        add("DELETE", BindingRoutes::delete, "bindings/*/e/*/*/*/*");

        list(ClientRoutes::listConnections, "connections", "vhosts/*/connections");
        add("GET", ClientRoutes::get, "connections/*");
        add("DELETE", ClientRoutes::close, "connections/*");
        list(ClientRoutes::listConsumers, "consumers", "consumers/*");

        list(DefinitionRoutes::get, "definitions", "definitions/*");
        add("POST", limited(DefinitionRoutes::post), "definitions", "definitions/*");
    }

    private void add(String method, Function<ManagementCall, CompletableFuture<Response>> handler, String... paths) {
        for (String path : paths) {
            routes.add(new Route(method, Splitter.on('/').splitToList("api/" + path), handler));
        }
    }

    private void list(Function<ManagementCall, CompletableFuture<Response>> handler, String... paths) {
        add("GET", limited(handler), paths);
    }

    private Function<ManagementCall, CompletableFuture<Response>> limited(
            Function<ManagementCall, CompletableFuture<Response>> handler) {
        return call -> {
            if (!lists.tryAcquire()) {
                throw Refusal.later(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "try again: the node works on " + LISTS_AT_ONCE_MAX + " lists",
                        Duration.ofSeconds(1));
            }
            return FutureFailures.caught(() -> handler.apply(call))
                    .whenComplete((response, failure) -> lists.release());
        };
    }

    @Override
    public int bodyBytesMax() {
        return BODY_BYTES_MAX;
    }

    @Override
    public CompletableFuture<Response> answer(Request request) {
        List<String> path = request.path();
        List<Route> found = routes.stream().filter(route -> route.matches(path)).toList();
        for (Route route : found) {
            if (route.method.equals(request.method())) {
                return route.handler.apply(new ManagementCall(gateway, request, route.names(path)));
            }
        }
        return CompletableFuture.completedFuture(found.isEmpty() ? unsupported(path) : wrongMethod(found));
    }

    /** Not 404, which programs read as "no such object", and rabbitmqadmin prints without its reason. */
    private Response unsupported(List<String> path) {
        if (path.size() < 2 || !path.get(0).equals("api")) {
            return refusal(
                    404,
                    "this port has only RabbitMQ's management API, below /api/. Holdfast's console is on listen.http-port");
        }
        return refusal(
                400,
                "Holdfast does not have this route of RabbitMQ's management API: "
                        + ALTERNATIVES.getOrDefault(path.get(1), "see docs/protocols/amqp.md"));
    }

    private Response wrongMethod(List<Route> found) {
        String allowed = found.stream().map(Route::method).collect(Collectors.joining(", "));
        return new Response(405, refusal(405, "use " + allowed).json(), Map.of("Allow", allowed));
    }

    @Override
    public Response refusal(int status, String message) {
        return switch (status) {
            case 401, 403 -> Json.error(401, "not_authorised", message);
            case 404 -> Json.error(404, "Object Not Found", message);
            case 409 -> Json.error(400, "bad_request", message);
            default -> Json.error(status, status < 500 ? "bad_request" : "unavailable", message);
        };
    }
}
