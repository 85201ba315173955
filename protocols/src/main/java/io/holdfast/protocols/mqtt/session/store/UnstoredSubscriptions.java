package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.node.config.Setting;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.request.ClusterClients;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ConnectionStatus;
import io.holdfast.v1.DescribeConnectionRequest;
import io.holdfast.v1.DescribeSessionResponse;
import io.holdfast.v1.ListConnectionsRequest;
import io.holdfast.v1.ListSessionsResponse;
import io.holdfast.v1.Session;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Completes sessions from the registry of connections. A session that ends with its connection stores no subscriptions. Any thread. */
final class UnstoredSubscriptions {
    private final ClusterClients clients;

    UnstoredSubscriptions(ClusterClients clients) {
        this.clients = clients;
    }

    CompletableFuture<ListSessionsResponse> addTo(RequestContext context, ListSessionsResponse.Builder page) {
        return count(context, page.getSessionsBuilderList()).thenApply(ok -> page.build());
    }

    CompletableFuture<DescribeSessionResponse> addTo(RequestContext context, DescribeSessionResponse.Builder response) {
        Session.Builder session = response.getSessionBuilder();
        return count(context, List.of(session)).thenCompose(ok -> {
            if (!isUnstored(session) || session.getSubscriptionsUnknown()) {
                return CompletableFuture.completedFuture(response.build());
            }
            return clients.describe(
                            context,
                            DescribeConnectionRequest.newBuilder()
                                    .setId(session.getConnectionId())
                                    .build())
                    .handle((found, failure) -> {
                        session.setSubscriptionsUnknown(failure != null);
                        if (failure == null) {
                            response.clearSubscriptions()
                                    .addAllSubscriptions(found.getSubscriptionsList())
                                    .setSentInFlight((int) found.getConnection().getHeld());
                        }
                        return response.build();
                    });
        });
    }

    private CompletableFuture<Void> count(RequestContext context, List<Session.Builder> sessions) {
        List<Session.Builder> connected =
                sessions.stream().filter(one -> one.getNodeId() != 0).toList();
        if (connected.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        ListConnectionsRequest.Builder request =
                ListConnectionsRequest.newBuilder().addProtocols(Setting.LISTEN_MQTT_PORT.gateway());
        connected.forEach(one -> request.addNames(ClientConnection.shortened(one.getClientId())));
        return clients.connections(context, request.build()).thenAccept(found -> {
            Map<String, List<ConnectionStatus>> byName = found.getConnectionsList().stream()
                    .collect(Collectors.groupingBy(one -> one.getClient().getName()));
            connected.forEach(session -> complete(
                    session, byName.getOrDefault(ClientConnection.shortened(session.getClientId()), List.of())));
        });
    }

    /** While several connections claim a client id, the registry does not say which one has the session. */
    private static void complete(Session.Builder session, List<ConnectionStatus> connections) {
        if (connections.size() != 1) {
            session.setSubscriptionsUnknown(isUnstored(session));
            return;
        }
        session.setConnectionId(connections.get(0).getClient().getConnectionId());
        if (isUnstored(session)) {
            session.setSubscriptionCount(connections.get(0).getSubscriptionCount());
        }
    }

    private static boolean isUnstored(Session.Builder session) {
        return session.getNodeId() != 0
                && session.hasExpiry()
                && session.getExpiry().getSeconds() == 0;
    }
}
