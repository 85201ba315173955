package io.holdfast.client.grpc;

import io.holdfast.client.ConnectedClient;
import io.holdfast.client.ConnectedConsumer;
import io.holdfast.client.ConnectionDescription;
import io.holdfast.client.ConnectionPage;
import io.holdfast.client.ConnectionSummary;
import io.holdfast.client.RecordPlace;
import io.holdfast.v1.ClientIdentity;
import io.holdfast.v1.ConnectionStatus;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.CountAndRate;
import io.holdfast.v1.DescribeConnectionResponse;
import io.holdfast.v1.HeldRecord;
import io.holdfast.v1.ListConnectionsResponse;
import java.util.List;
import java.util.TreeMap;

/** Translates the responses of ConnectionService. */
public final class ConnectionMessages {
    private ConnectionMessages() {}

    public static ConnectionPage page(ListConnectionsResponse response) {
        return new ConnectionPage(
                response.getConnectionsList().stream()
                        .map(ConnectionMessages::summary)
                        .toList(),
                response.getNextPageToken(),
                new TreeMap<>(response.getCountsMap()),
                List.copyOf(response.getMissingNodesList()));
    }

    public static ConnectionDescription description(DescribeConnectionResponse response) {
        return new ConnectionDescription(
                summary(response.getConnection()),
                response.getConsumersList().stream()
                        .map(ConnectionMessages::consumer)
                        .toList(),
                response.getSubscriptionsList().stream()
                        .map(SessionMessages::filter)
                        .toList());
    }

    public static ConnectionSummary summary(ConnectionStatus status) {
        return new ConnectionSummary(
                client(status.getClient()),
                CommonMessages.fromProto(status.getConnectTime()),
                status.getEncrypted(),
                count(status.getReceivedBytes()),
                count(status.getSentBytes()),
                count(status.getPublished()),
                count(status.getDelivered()),
                status.getConsumerCount(),
                status.getSubscriptionCount(),
                status.hasHeld() ? status.getHeld() : null,
                CommonMessages.ifSet(status.hasStalledFor(), status.getStalledFor()));
    }

    private static ConnectionSummary.Count count(CountAndRate count) {
        return new ConnectionSummary.Count(count.getTotal(), count.getPerSecond());
    }

    private static ConnectedClient client(ClientIdentity client) {
        return new ConnectedClient(
                client.getConnectionId(),
                client.getNodeId(),
                client.getProtocol(),
                client.getUser(),
                client.getAddress(),
                client.getName(),
                client.getLibrary(),
                client.getNamespace());
    }

    static ConnectedConsumer consumer(ConsumerStatus status) {
        ConnectedConsumer.Kind kind = switch (status.getKind()) {
            case CONSUMER_KIND_QUEUE -> ConnectedConsumer.Kind.QUEUE;
            case CONSUMER_KIND_MEMBER -> ConnectedConsumer.Kind.MEMBER;
            case CONSUMER_KIND_READER -> ConnectedConsumer.Kind.READER;
            case CONSUMER_KIND_SESSION -> ConnectedConsumer.Kind.SESSION;
            default -> ConnectedConsumer.Kind.UNKNOWN;
        };
        return new ConnectedConsumer(
                client(status.getClient()),
                kind,
                status.getName(),
                status.getTopic(),
                status.getGroup(),
                status.getQueue(),
                status.hasHeld() ? status.getHeld() : null,
                CommonMessages.ifSet(status.hasStalledFor(), status.getStalledFor()),
                status.getHeldRecordsList().stream()
                        .map(ConnectionMessages::message)
                        .toList());
    }

    private static ConnectedConsumer.Message message(HeldRecord held) {
        return new ConnectedConsumer.Message(
                held.getTopic(),
                new RecordPlace(held.getPartition(), held.getOffset()),
                CommonMessages.fromProto(held.getHeldFor()));
    }
}
