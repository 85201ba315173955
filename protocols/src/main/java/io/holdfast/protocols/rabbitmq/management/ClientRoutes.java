package io.holdfast.protocols.rabbitmq.management;

import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.Page;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.ClientIdentity;
import io.holdfast.v1.CloseConnectionRequest;
import io.holdfast.v1.ConnectionServiceGrpc;
import io.holdfast.v1.ConnectionStatus;
import io.holdfast.v1.ConsumerKind;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ListConnectionsRequest;
import io.holdfast.v1.ListConsumersRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ObjectNode;

/** The routes below {@code /api/connections} and {@code /api/consumers}. They cover the protocols that RabbitMQ has. */
final class ClientRoutes {
    private static final Map<String, String> PROTOCOLS =
            Map.of("amqp", "AMQP 0-9-1", "amqp10", "AMQP 1-0", "stomp", "STOMP", "mqtt", "MQTT");

    private ClientRoutes() {}

    static CompletableFuture<Optional<Integer>> countIfKnown(ManagementCall call) {
        return !call.mayDescribeCluster()
                ? CompletableFuture.completedFuture(Optional.empty())
                : ManagementCall.ifKnown(call.api(
                                ConnectionServiceGrpc.getListConnectionsMethod(),
                                ListConnectionsRequest.newBuilder()
                                        .setPageSize(1)
                                        .build())
                        .thenApply(page -> {
                            call.checkAnswered(page.getMissingNodesList());
                            return PROTOCOLS.keySet().stream()
                                    .mapToInt(protocol -> page.getCountsOrDefault(protocol, 0))
                                    .sum();
                        }));
    }

    private static CompletableFuture<List<ConnectionStatus>> connections(ManagementCall call, String search) {
        return call.all(
                ConnectionServiceGrpc.getListConnectionsMethod(),
                token -> ListConnectionsRequest.newBuilder()
                        .addAllProtocols(PROTOCOLS.keySet())
                        .setSearch(search)
                        .setPageToken(token)
                        .build(),
                page -> {
                    call.checkAnswered(page.getMissingNodesList());
                    return new Page<>(page.getConnectionsList(), page.getNextPageToken());
                });
    }

    static CompletableFuture<Response> listConnections(ManagementCall call) {
        return VirtualHostRoutes.all(call)
                .thenCompose(found -> connections(call, ""))
                .thenApply(all -> new ListQuery(call)
                        .list(
                                all.stream()
                                        .filter(one -> isIn(call, one.getClient()))
                                        .toList(),
                                ClientRoutes::json));
    }

    /** rabbitmqadmin sends the spaces of a name as plus signs. */
    private static CompletableFuture<ConnectionStatus> find(ManagementCall call) {
        String name = call.names().get(0).replace('+', ' ');
        return connections(call, Splitter.on(' ').splitToList(name).get(0))
                .thenApply(found -> found.stream()
                        .filter(one -> name(one.getClient()).equals(name))
                        .findFirst()
                        .orElseThrow(() -> Refusal.of(
                                ErrorReason.ERROR_REASON_CONNECTION_NOT_FOUND,
                                "take a name from the list of connections")));
    }

    static CompletableFuture<Response> get(ManagementCall call) {
        return find(call).thenApply(connection -> new ListQuery(call).one(json(connection)));
    }

    static CompletableFuture<Response> close(ManagementCall call) {
        return find(call)
                .thenCompose(connection -> call.api(
                        ConnectionServiceGrpc.getCloseConnectionMethod(),
                        CloseConnectionRequest.newBuilder()
                                .setId(connection.getClient().getConnectionId())
                                .setReason(call.request().header().apply("X-Reason"))
                                .build()))
                .thenApply(ok -> Json.NO_CONTENT);
    }

    private static CompletableFuture<List<ConsumerStatus>> consumers(ManagementCall call, String queue) {
        return call.all(
                ConnectionServiceGrpc.getListConsumersMethod(),
                token -> ListConsumersRequest.newBuilder()
                        .addAllProtocols(PROTOCOLS.keySet())
                        .setKind(ConsumerKind.CONSUMER_KIND_QUEUE)
                        .setQueue(queue)
                        .setPageToken(token)
                        .build(),
                page -> {
                    call.checkAnswered(page.getMissingNodesList());
                    return new Page<>(
                            page.getConsumersList().stream()
                                    .filter(one ->
                                            !one.getPolls() && !one.getCancelled() && isIn(call, one.getClient()))
                                    .toList(),
                            page.getNextPageToken());
                });
    }

    static CompletableFuture<Optional<List<ConsumerStatus>>> consumersIfKnown(ManagementCall call, String queue) {
        return call.mayDescribeCluster()
                ? ManagementCall.ifKnown(consumers(call, queue))
                : CompletableFuture.completedFuture(Optional.empty());
    }

    static CompletableFuture<Response> listConsumers(ManagementCall call) {
        return VirtualHostRoutes.all(call)
                .thenCompose(found -> consumers(call, ""))
                .thenApply(all -> new ListQuery(call).list(all, ClientRoutes::json));
    }

    private static boolean isIn(ManagementCall call, ClientIdentity client) {
        return call.vhost().isEmpty() || call.vhost().equals(vhost(client));
    }

    private static String vhost(ClientIdentity client) {
        return DeclaredNames.namespace(client.getNamespace());
    }

    private static String name(ClientIdentity client) {
        return client.getAddress() + " -> " + client.getLocalAddress();
    }

    private static ObjectNode json(ClientIdentity client) {
        HostAndPort peer = HostAndPort.fromString(client.getAddress());
        return Json.object()
                .put("name", name(client))
                .put("node", ClusterRoutes.nodeName(client.getNodeId()))
                .put("user", client.getUser())
                .put("peer_host", peer.getHost())
                .put("peer_port", peer.getPortOrDefault(0));
    }

    private static ObjectNode json(ConnectionStatus connection) {
        ClientIdentity client = connection.getClient();
        HostAndPort own = HostAndPort.fromString(client.getLocalAddress());
        ObjectNode object = json(client)
                .put("vhost", vhost(client))
                .put("protocol", PROTOCOLS.get(client.getProtocol()))
                .put("host", own.getHost())
                .put("port", own.getPortOrDefault(0))
                .put("type", "network")
                .put("state", "running")
                .put("ssl", connection.getEncrypted())
                .put("connected_at", Headers.millis(connection.getConnectTime()))
                .put("channels", connection.getChannelCount())
                .put("recv_oct", connection.getReceivedBytes().getTotal())
                .put("send_oct", connection.getSentBytes().getTotal());
        object.putObject("recv_oct_details")
                .put("rate", connection.getReceivedBytes().getPerSecond());
        object.putObject("send_oct_details")
                .put("rate", connection.getSentBytes().getPerSecond());
        ObjectNode properties = object.putObject("client_properties").put("product", client.getLibrary());
        if (!client.getName().isEmpty()) {
            properties.put("connection_name", client.getName());
            object.put("user_provided_name", client.getName());
        }
        return object;
    }

    static ObjectNode json(ConsumerStatus consumer) {
        ClientIdentity client = consumer.getClient();
        ObjectNode object = Json.object()
                .put("consumer_tag", consumer.getName())
                .put("ack_required", !consumer.getAutoAck())
                .put("exclusive", consumer.getExclusive())
                .put("prefetch_count", consumer.getPrefetch());
        object.putObject("queue").put("name", consumer.getQueue()).put("vhost", vhost(client));
        return object.set("channel_details", json(client).put("connection_name", name(client)));
    }
}
