package io.holdfast.protocols.rocketmq;

import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.gateway.PullMembers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The requests by which clients join and leave groups, and learn their members. On the event loop of each connection. */
final class Heartbeats {
    private static final int HEARTBEAT = 34;
    private static final int UNREGISTER = 35;
    private static final int LIST_MEMBERS = 38;
    private static final int CHECK_FILTER = 46;

    private final PullMembers members;
    private final Catalog catalog;
    private final GatewayMetrics metrics;
    private final Map<RocketMqSession, ConnectionGroups> connections = new ConcurrentHashMap<>();

    Heartbeats(PullMembers members, Catalog catalog, GatewayMetrics metrics) {
        this.catalog = catalog;
        this.members = members;
        this.metrics = metrics;
    }

    void addTo(RequestTable requests) {
        requests.add(HEARTBEAT, this::heartbeat);
        requests.add(UNREGISTER, this::unregister);
        requests.add(LIST_MEMBERS, this::list);
        requests.add(CHECK_FILTER, (session, request) -> {
            MessageFilter.parse(request.json().path("subscriptionData"));
            return Response.OK.now();
        });
    }

    ConnectionGroups of(RocketMqSession session) {
        ConnectionGroups known = connections.get(session);
        if (known != null) {
            return known;
        }
        ConnectionGroups groups = new ConnectionGroups(session, members, catalog, metrics);
        connections.put(session, groups);
        CommandConnection connection = session.connection();
        connection.every(RocketMqSession.IDLE_MAX.dividedBy(12), groups::leaveIfSilent);
        connection
                .socket()
                .closed()
                .thenRunAsync(
                        () -> {
                            connections.remove(session);
                            groups.leaveAll();
                        },
                        connection.loop());
        return groups;
    }

    private CompletableFuture<Response> heartbeat(RocketMqSession session, RocketMqFrame request) {
        JsonNode body = request.json();
        String clientId = body.path("clientID").asString("");
        session.connection().socket().identify(clientId, request.language());
        session.heard(clientId, body.path("producerDataSet").findValuesAsString("groupName"));
        of(session).heard(clientId, body.path("consumerDataSet"));
        return Response.OK.now();
    }

    private CompletableFuture<Response> unregister(RocketMqSession session, RocketMqFrame request) {
        session.halfMessages().stopWatching(request.text("producerGroup", ""));
        return of(session).leave(request.text("consumerGroup", "")).thenApply(ok -> Response.OK);
    }

    /** A client that missed itself in the list would give up its queues. After an error it keeps them. */
    private CompletableFuture<Response> list(RocketMqSession session, RocketMqFrame request) {
        List<String> ids = members.ids(session.connection(), RocketMqNames.group(request.text("consumerGroup")));
        if (ids.isEmpty()) {
            throw new RocketMqError(
                    Response.SYSTEM_ERROR, "send a heartbeat first: this node does not know the consumer");
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        ids.forEach(body.putArray("consumerIdList")::add);
        return Response.of(body).now();
    }
}
