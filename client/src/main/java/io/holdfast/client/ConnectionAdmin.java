package io.holdfast.client;

import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.ConnectionMessages;
import io.holdfast.v1.CloseConnectionRequest;
import io.holdfast.v1.ConnectionServiceGrpc;
import io.holdfast.v1.DescribeConnectionRequest;
import io.holdfast.v1.ListConnectionsRequest;
import io.holdfast.v1.ListConsumersRequest;
import io.holdfast.v1.ListConsumersResponse;
import java.util.Optional;

/**
 * Lists, describes and closes the connections of clients, in all protocols and on all nodes. Methods block, try other nodes if one does not
 * answer, and throw {@link HoldfastException}. Thread-safe.
 */
public final class ConnectionAdmin {
    private final UnaryCalls calls;

    ConnectionAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /**
     * @param page {@link ConnectionPage#nextPage} of the previous page; empty for the first page
     * @param max connections on the page, 1 to 1,000; 0 for 1,000
     */
    public ConnectionPage list(ConnectionFilter filter, String page, int max) {
        ListConnectionsRequest.Builder request = ListConnectionsRequest.newBuilder()
                .setSearch(filter.search())
                .addAllProtocols(filter.protocols())
                .setPageToken(page)
                .setPageSize(max);
        if (filter.stalledFor() != null) {
            request.setStalledFor(CommonMessages.toProto(filter.stalledFor()));
        }
        return ConnectionMessages.page(calls.repeat(
                ConnectionServiceGrpc::newBlockingStub, service -> service.listConnections(request.build())));
    }

    /** @throws HoldfastException CONNECTION_NOT_FOUND if no open connection has this id */
    public ConnectionDescription describe(String id) {
        DescribeConnectionRequest request =
                DescribeConnectionRequest.newBuilder().setId(id).build();
        return ConnectionMessages.description(
                calls.repeat(ConnectionServiceGrpc::newBlockingStub, service -> service.describeConnection(request)));
    }

    /**
     * Whether a consumer of this queue group is connected, or has polled in the last 30 seconds.
     *
     * @return empty if none was found, but a node did not answer
     */
    public Optional<Boolean> hasConsumers(String topic, String group) {
        ListConsumersRequest request = ListConsumersRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setPageSize(1)
                .build();
        ListConsumersResponse found =
                calls.repeat(ConnectionServiceGrpc::newBlockingStub, service -> service.listConsumers(request));
        return Optional.of(found.getConsumersCount() > 0).filter(has -> has || found.getMissingNodesCount() == 0);
    }

    /**
     * Closes a connection. The messages that it holds go back to their queues, and its members leave their consumer groups. The client can
     * connect again.
     *
     * @param reason for the audit log and the client; at most 200 characters
     * @return the connection as it was before
     * @throws HoldfastException CONNECTION_NOT_FOUND if no open connection has this id
     */
    public ConnectionSummary close(String id, String reason) {
        CloseConnectionRequest request =
                CloseConnectionRequest.newBuilder().setId(id).setReason(reason).build();
        return ConnectionMessages.summary(
                calls.once(ConnectionServiceGrpc::newBlockingStub, service -> service.closeConnection(request))
                        .getConnection());
    }
}
