package io.holdfast.protocols.rabbitmq.management;

import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.JsonGateway;
import io.holdfast.node.gateway.JsonRoutes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Has the routes of RabbitMQ's management API. Any thread. */
public final class ManagementGateway implements JsonGateway {
    private static final int BODY_BYTES_MAX = 4 << 20;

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
    private final JsonRoutes<ManagementCall> routes = new JsonRoutes<>("api/");

    public ManagementGateway(GatewayContext gateway) {
        this.gateway = gateway;
        routes.list(ClusterRoutes::overview, "overview");
        routes.add("GET", ClusterRoutes::name, "cluster-name");
        routes.add("GET", ClusterRoutes::user, "whoami");
        routes.add("GET", ClusterRoutes::nodes, "nodes");

        routes.add("GET", HealthRoutes::alive, "aliveness-test/*");
        routes.add(
                "GET",
                HealthRoutes::ready,
                "healthchecks/node",
                "health/checks/virtual-hosts",
                "health/checks/is-in-service",
                "health/checks/ready-to-serve-clients");
        routes.add("GET", HealthRoutes::alarms, "health/checks/alarms");
        routes.add("GET", HealthRoutes::localAlarms, "health/checks/local-alarms");
        routes.add(
                "GET",
                HealthRoutes::quorum,
                "health/checks/node-is-quorum-critical",
                "health/checks/node-is-mirror-sync-critical");
        routes.add("GET", HealthRoutes::port, "health/checks/port-listener/*");
        routes.add("GET", HealthRoutes::protocol, "health/checks/protocol-listener/*");

        routes.list(VirtualHostRoutes::list, "vhosts");
        routes.list(VirtualHostRoutes::get, "vhosts/*");
        routes.add("PUT", VirtualHostRoutes::put, "vhosts/*");
        routes.add("DELETE", VirtualHostRoutes::delete, "vhosts/*");

        routes.list(QueueRoutes::list, "queues", "queues/*");
        routes.add("GET", QueueRoutes::get, "queues/*/*");
        routes.add("PUT", QueueRoutes::put, "queues/*/*");
        routes.add("DELETE", QueueRoutes::delete, "queues/*/*");
        routes.add("DELETE", QueueRoutes::purge, "queues/*/*/contents");

        routes.list(ExchangeRoutes::list, "exchanges", "exchanges/*");
        routes.add("GET", ExchangeRoutes::get, "exchanges/*/?");
        routes.add("PUT", ExchangeRoutes::put, "exchanges/*/?");
        routes.add("DELETE", ExchangeRoutes::delete, "exchanges/*/?");
        routes.add("POST", ExchangeRoutes::publish, "exchanges/*/?/publish");

        routes.list(BindingRoutes::list, "bindings", "bindings/*");
        routes.list(BindingRoutes::toQueue, "queues/*/*/bindings");
        routes.list(BindingRoutes::fromExchange, "exchanges/*/?/bindings/source");
        routes.list(BindingRoutes::toExchange, "exchanges/*/?/bindings/destination");
        routes.list(BindingRoutes::between, "bindings/*/e/*/*/*");
        routes.add("POST", BindingRoutes::post, "bindings/*/e/*/*/*");
        routes.add("GET", BindingRoutes::get, "bindings/*/e/*/*/*/*");
        routes.add("DELETE", BindingRoutes::delete, "bindings/*/e/*/*/*/*");

        routes.list(ClientRoutes::listConnections, "connections", "vhosts/*/connections");
        routes.add("GET", ClientRoutes::get, "connections/*");
        routes.add("DELETE", ClientRoutes::close, "connections/*");
        routes.list(ClientRoutes::listConsumers, "consumers", "consumers/*");

        routes.list(DefinitionRoutes::get, "definitions", "definitions/*");
        routes.add("POST", routes.limited(DefinitionRoutes::post), "definitions", "definitions/*");
    }

    @Override
    public int bodyBytesMax() {
        return BODY_BYTES_MAX;
    }

    @Override
    public CompletableFuture<Response> answer(Request request) {
        return routes.answer(
                this, request, names -> new ManagementCall(gateway, request, names), () -> unsupported(request.path()));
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
