package io.holdfast.node.request;

import com.google.common.collect.Maps;
import com.google.protobuf.MessageLite;
import io.grpc.Channel;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.connection.ConnectionRegistry;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Action;
import io.holdfast.v1.ClientIdentity;
import io.holdfast.v1.CloseConnectionRequest;
import io.holdfast.v1.CloseConnectionResponse;
import io.holdfast.v1.ConnectionServiceGrpc;
import io.holdfast.v1.ConnectionStatus;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.DescribeConnectionRequest;
import io.holdfast.v1.DescribeConnectionResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ListConnectionsRequest;
import io.holdfast.v1.ListConnectionsResponse;
import io.holdfast.v1.ListConsumersRequest;
import io.holdfast.v1.ListConsumersResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operations of ConnectionService, over the registries of all nodes. Code that calls them directly must check the permission to
 * describe the cluster. Any thread; does not block.
 */
public final class ClusterClients {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterClients.class);
    /** A node that takes longer is reported as missing, so that the others can be shown. */
    private static final Duration NODE_WAIT = Duration.ofSeconds(3);

    private static final int REASON_CHARACTERS_MAX = 200;

    private final NodeContext node;
    private final LocalClients local;

    public ClusterClients(NodeContext node) {
        this.node = node;
        this.local = new LocalClients(node);
    }

    public ApiService service() {
        return ApiService.of(ConnectionServiceGrpc.getServiceDescriptor())
                .unary(ConnectionServiceGrpc.getListConnectionsMethod(), this::connections)
                .unary(ConnectionServiceGrpc.getDescribeConnectionMethod(), this::describe)
                .unary(ConnectionServiceGrpc.getCloseConnectionMethod(), this::close)
                .unary(ConnectionServiceGrpc.getListConsumersMethod(), this::consumers)
                .build();
    }

    public CompletableFuture<ListConnectionsResponse> connections(
            RequestContext context, ListConnectionsRequest request) {
        Bounds.millis("stalled_for", request.getStalledFor(), 0, TimeUnit.DAYS.toMillis(3_650));
        return node.forwarder()
                .runOnEach(
                        context,
                        () -> local.connections(context.principal(), request),
                        other -> stub(other).listConnections(request),
                        failure -> ListConnectionsResponse.newBuilder()
                                .addMissingNodes(0)
                                .build())
                .thenApply(answers -> {
                    Page<ConnectionStatus> page = merge(
                            answers.values().stream()
                                    .map(one -> new Page<>(one.getConnectionsList(), one.getNextPageToken()))
                                    .toList(),
                            LocalClients::key,
                            request.getPageSize());
                    Map<String, Integer> counts = new TreeMap<>();
                    answers.values()
                            .forEach(one -> one.getCountsMap()
                                    .forEach((protocol, count) -> counts.merge(protocol, count, Integer::sum)));
                    return ListConnectionsResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .addAllConnections(page.items())
                            .setNextPageToken(page.nextToken())
                            .putAllCounts(counts)
                            .addAllMissingNodes(Maps.filterValues(answers, one -> one.getMissingNodesCount() > 0)
                                    .keySet())
                            .build();
                });
    }

    public CompletableFuture<ListConsumersResponse> consumers(RequestContext context, ListConsumersRequest request) {
        return node.forwarder()
                .runOnEach(
                        context,
                        () -> local.consumers(context.principal(), request),
                        other -> stub(other).listConsumers(request),
                        failure -> ListConsumersResponse.newBuilder()
                                .addMissingNodes(0)
                                .build())
                .thenApply(answers -> {
                    Page<ConsumerStatus> page = merge(
                            answers.values().stream()
                                    .map(one -> new Page<>(one.getConsumersList(), one.getNextPageToken()))
                                    .toList(),
                            ConsumerStatus::getId,
                            request.getPageSize());
                    return ListConsumersResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .addAllConsumers(page.items())
                            .setNextPageToken(page.nextToken())
                            .addAllMissingNodes(Maps.filterValues(answers, one -> one.getMissingNodesCount() > 0)
                                    .keySet())
                            .build();
                });
    }

    private static <T extends MessageLite> Page<T> merge(List<Page<T>> pages, Function<T, String> key, int size) {
        Page<T> merged = Page.merge(pages, key, Comparator.naturalOrder(), Page.size(size));
        Page<T> fitting = Page.of(merged.items(), key, size, "");
        return fitting.nextToken().isEmpty() ? merged : fitting;
    }

    private static ConnectionServiceGrpc.ConnectionServiceFutureStub stub(Channel other) {
        return ConnectionServiceGrpc.newFutureStub(other).withDeadlineAfter(NODE_WAIT);
    }

    public CompletableFuture<DescribeConnectionResponse> describe(
            RequestContext context, DescribeConnectionRequest request) {
        return node.forwarder()
                .runOn(
                        context,
                        nodeOf(request.getId()),
                        () -> CompletableFuture.completedFuture(
                                local.describe(context.principal(), find(request.getId()))),
                        other -> stub(other).describeConnection(request))
                .thenApply(answer ->
                        answer.toBuilder().setHeader(node.headers().header()).build());
    }

    private CompletableFuture<CloseConnectionResponse> close(RequestContext context, CloseConnectionRequest request) {
        if (request.getReason().length() > REASON_CHARACTERS_MAX) {
            throw Refusal.invalid("give a reason of at most " + REASON_CHARACTERS_MAX + " characters");
        }
        String reason = "closed by an operator" + (request.getReason().isEmpty() ? "" : ": " + request.getReason());
        return node.forwarder()
                .runOn(
                        context,
                        nodeOf(request.getId()),
                        () -> closeHere(find(request.getId()), reason),
                        other -> ConnectionServiceGrpc.newFutureStub(other).closeConnection(request))
                .thenApply(answer -> {
                    if (!context.isForwarded()) {
                        audit(context, answer.getConnection().getClient(), reason);
                    }
                    return answer.toBuilder().setHeader(node.headers().header()).build();
                });
    }

    private static CompletableFuture<CloseConnectionResponse> closeHere(ClientConnection connection, String reason) {
        ConnectionStatus before = connection.status(WallClock.millis());
        LOG.info(
                "an operator closes connection {} of {}",
                connection.id(),
                before.getClient().getAddress());
        return connection
                .close(reason)
                .thenApply(ok -> CloseConnectionResponse.newBuilder()
                        .setConnection(before)
                        .build());
    }

    /** The line of the permission check does not say whose connection it was. */
    private void audit(RequestContext context, ClientIdentity client, String reason) {
        node.access()
                .audit(
                        context,
                        "CloseConnection " + client.getConnectionId() + " (" + client.getProtocol() + ", user '"
                                + client.getUser() + "' at " + client.getAddress() + ") " + reason,
                        List.of(Need.cluster(Action.ACTION_OPERATE)));
    }

    private int nodeOf(String id) {
        int nodeId = ConnectionRegistry.nodeOf(id);
        if (!node.state().image().nodes().containsKey(nodeId)) {
            throw notFound(id);
        }
        return nodeId;
    }

    private ClientConnection find(String id) {
        ClientConnection connection = node.clients().get(id);
        if (connection == null) {
            throw notFound(id);
        }
        return connection;
    }

    private static Refusal notFound(String id) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_CONNECTION_NOT_FOUND,
                "take an id from the list of connections: '" + ClientConnection.shortened(id) + "' is not open");
    }
}
