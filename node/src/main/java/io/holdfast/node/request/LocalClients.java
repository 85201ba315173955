package io.holdfast.node.request;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.connection.ClientConsumer;
import io.holdfast.node.connection.HeldRecords;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ClientIdentity;
import io.holdfast.v1.ConnectionStatus;
import io.holdfast.v1.ConsumerKind;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.DescribeConnectionResponse;
import io.holdfast.v1.HeldRecord;
import io.holdfast.v1.ListConnectionsRequest;
import io.holdfast.v1.ListConnectionsResponse;
import io.holdfast.v1.ListConsumersRequest;
import io.holdfast.v1.ListConsumersResponse;
import io.holdfast.v1.ResourceType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Searches the registry of this node, and shows a caller what it may see. Any thread. */
final class LocalClients {
    private static final int CONSUMERS_SHOWN = 200;
    private static final int SUBSCRIPTIONS_SHOWN = 1_000;
    private static final int RECORDS_SHOWN = 10;

    private final NodeContext node;

    LocalClients(NodeContext node) {
        this.node = node;
    }

    ListConnectionsResponse connections(Principal caller, ListConnectionsRequest request) {
        long nowMs = WallClock.millis();
        String search = request.getSearch().toLowerCase(Locale.ROOT);
        Set<String> names =
                request.getNamesList().stream().map(ClientConnection::shortened).collect(Collectors.toSet());
        long stalledMs = Durations.toMillis(request.getStalledFor());
        List<ConnectionStatus> found = from(request.getPageToken(), request.getProtocolsList())
                .filter(one -> !one.id().equals(request.getPageToken()))
                .filter(one -> names.isEmpty() || names.contains(one.identity().getName()))
                .filter(one -> !request.hasStalledFor() || one.stalledMs(nowMs) >= stalledMs)
                .filter(one -> search.isEmpty()
                        || texts(caller, one)
                                .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(search)))
                .limit(Page.size(request.getPageSize()) + 1L)
                .map(one -> one.status(nowMs))
                .toList();
        Page<ConnectionStatus> page = Page.of(found, LocalClients::key, request.getPageSize(), "");
        return ListConnectionsResponse.newBuilder()
                .addAllConnections(page.items())
                .setNextPageToken(page.nextToken())
                .putAllCounts(node.clients().counts())
                .build();
    }

    static String key(ConnectionStatus connection) {
        return connection.getClient().getConnectionId();
    }

    private Stream<ClientConnection> from(String id, List<String> protocols) {
        Set<String> wanted = Set.copyOf(protocols);
        return node.clients()
                .from(id)
                .filter(one ->
                        wanted.isEmpty() || wanted.contains(one.identity().getProtocol()));
    }

    private Stream<String> texts(Principal caller, ClientConnection connection) {
        ClientIdentity client = connection.identity();
        return Stream.concat(
                Stream.of(
                        client.getConnectionId(),
                        client.getUser(),
                        client.getAddress(),
                        client.getName(),
                        client.getLibrary()),
                visible(caller, connection)
                        .map(ClientConsumer::identity)
                        .flatMap(one -> Stream.of(one.getName(), one.getTopic(), one.getGroup(), one.getQueue())));
    }

    DescribeConnectionResponse describe(Principal caller, ClientConnection connection) {
        long nowMs = WallClock.millis();
        List<ConsumerStatus> consumers = visible(caller, connection)
                .map(one -> Map.entry(one, -one.stalledMs(nowMs)))
                .sorted(Map.Entry.comparingByValue())
                .limit(CONSUMERS_SHOWN)
                .map(one -> status(caller, one.getKey(), held(one.getKey(), place -> true, RECORDS_SHOWN), nowMs))
                .toList();
        return DescribeConnectionResponse.newBuilder()
                .setConnection(connection.status(nowMs))
                .addAllConsumers(ResponseSize.fitting(consumers))
                .addAllSubscriptions(ResponseSize.fitting(connection.consumers().subscriptions(SUBSCRIPTIONS_SHOWN)))
                .build();
    }

    ListConsumersResponse consumers(Principal caller, ListConsumersRequest request) {
        long nowMs = WallClock.millis();
        String token = request.getPageToken();
        GroupRow group = node.state().image().groups().get(request.getTopic(), request.getGroup());
        long groupId = group != null && node.access().maySeeGroup(caller, group.getTopic(), group.getName())
                ? group.getGroupId()
                : -1;
        Set<HeldRecords.Place> places = request.getHoldingList().stream()
                .map(one -> new HeldRecords.Place(0, groupId, one.getPartition(), one.getOffset()))
                .collect(Collectors.toSet());
        Predicate<HeldRecords.Place> isWanted = place -> places.isEmpty() || places.contains(place);
        List<ConsumerStatus> found = from(
                        token.substring(0, Math.max(0, token.indexOf('/'))), request.getProtocolsList())
                .flatMap(connection -> visible(caller, connection))
                .filter(one -> matches(one, request, groupId) && one.id().compareTo(token) > 0)
                .map(one -> status(caller, one, held(one, isWanted, Math.max(RECORDS_SHOWN, places.size())), nowMs))
                .filter(one -> places.isEmpty() || one.getHeldRecordsCount() > 0)
                .limit(Page.size(request.getPageSize()) + 1L)
                .toList();
        Page<ConsumerStatus> page = Page.of(found, ConsumerStatus::getId, request.getPageSize(), "");
        return ListConsumersResponse.newBuilder()
                .addAllConsumers(page.items())
                .setNextPageToken(page.nextToken())
                .build();
    }

    /** A session belongs to the groups of its shared subscriptions while it holds their messages. */
    private static boolean matches(ClientConsumer consumer, ListConsumersRequest request, long groupId) {
        ConsumerStatus identity = consumer.identity();
        if (request.getKind() != ConsumerKind.CONSUMER_KIND_UNSPECIFIED && request.getKind() != identity.getKind()) {
            return false;
        }
        if (identity.getKind() == ConsumerKind.CONSUMER_KIND_SESSION && groupId > 0) {
            return !held(consumer, place -> place.groupId() == groupId, 1).isEmpty();
        }
        return matches(request.getTopic(), identity.getTopic())
                && matches(request.getGroup(), identity.getGroup())
                && matches(request.getQueue(), identity.getQueue());
    }

    private static boolean matches(String wanted, String found) {
        return wanted.isEmpty() || wanted.equals(found);
    }

    private Stream<ClientConsumer> visible(Principal caller, ClientConnection connection) {
        return connection.consumers().all().stream()
                .filter(consumer -> !consumer.hasEnded() && maySee(caller, connection, consumer.identity()));
    }

    private boolean maySee(Principal caller, ClientConnection connection, ConsumerStatus one) {
        return switch (one.getKind()) {
            case CONSUMER_KIND_QUEUE ->
                one.getTopic().isEmpty()
                        ? node.access()
                                .may(
                                        caller,
                                        ExchangeAccess.toSeeQueue(
                                                node.state().image().namespaces(),
                                                connection.identity().getNamespace(),
                                                one.getQueue()))
                        : node.access().maySeeGroup(caller, one.getTopic(), one.getGroup());
            case CONSUMER_KIND_MEMBER -> node.access().maySee(caller, ResourceType.RESOURCE_TYPE_GROUP, one.getGroup());
            case CONSUMER_KIND_READER -> maySeeTopic(caller, one.getTopic());
            default -> true;
        };
    }

    private boolean maySeeTopic(Principal caller, String topic) {
        return node.access().maySee(caller, ResourceType.RESOURCE_TYPE_TOPIC, topic);
    }

    private static List<HeldRecords.Entry> held(
            ClientConsumer consumer, Predicate<HeldRecords.Place> isWanted, int countMax) {
        HeldRecords held = consumer.held();
        return held == null ? List.of() : held.oldest(isWanted, countMax);
    }

    private ConsumerStatus status(Principal caller, ClientConsumer consumer, List<HeldRecords.Entry> held, long nowMs) {
        MetadataImage image = node.state().image();
        ConsumerStatus.Builder status = consumer.status(nowMs);
        for (HeldRecords.Entry entry : held) {
            HeldRecords.Place place = entry.place();
            GroupRow group = image.groups().get(place.groupId());
            TopicRow topic = image.topic(group == null ? place.topicId() : group.getTopicId());
            HeldRecord.Builder record = status.addHeldRecordsBuilder()
                    .setHeldFor(Durations.fromMillis(Math.max(0, nowMs - entry.sinceMs())));
            if (topic != null && maySeeTopic(caller, topic.getName())) {
                record.setTopic(topic.getName()).setPartition(place.partition()).setOffset(place.offset());
            }
        }
        return status.build();
    }
}
