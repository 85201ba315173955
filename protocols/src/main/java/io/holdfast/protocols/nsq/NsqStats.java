package io.holdfast.protocols.nsq;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.Action;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.ListBacklogsRequest;
import io.holdfast.v1.MetricServiceGrpc;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueuePartition;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.ScheduledBacklog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * One answer to {@code /stats}. Tools add up the answers of all nsqd. So each node reports its own clients and what they did, but only one
 * node reports the messages of a topic, and the others have 0. Any thread.
 *
 * @param onlyTopic empty for all
 * @param onlyChannel empty for all
 */
record NsqStats(
        GatewayContext gateway, NsqActivity activity, RequestContext context, String onlyTopic, String onlyChannel) {
    /** @param byGroup by the id of their channel */
    private record Readers(Map<Long, List<NsqClient>> byGroup, boolean areListed) {}

    /**
     * The share of this node in the messages of a topic.
     *
     * @param published also those that are deferred
     */
    private record Messages(boolean areReported, long published, long stored, long deferred) {
        static final Messages NONE = new Messages(false, 0, 0, 0);
    }

    CompletableFuture<ObjectNode> json(boolean wantsClients) {
        boolean listsClients = wantsClients
                && gateway.catalog()
                        .actions(context, ResourceType.RESOURCE_TYPE_CLUSTER, "")
                        .contains(Action.ACTION_DESCRIBE);
        return activity.clients()
                .thenComposeAsync(
                        clients -> {
                            ObjectNode json = JsonNodeFactory.instance
                                    .objectNode()
                                    .put("version", NsqGateway.VERSION)
                                    .put("health", "OK")
                                    .put("start_time", activity.startSeconds);
                            ArrayNode topics = json.putArray("topics");
                            clients.stream()
                                    .filter(client ->
                                            listsClients && !client.published().isEmpty())
                                    .map(this::producer)
                                    .forEach(json.putArray("producers")::add);
                            Readers readers = new Readers(
                                    clients.stream()
                                            .collect(Collectors.groupingBy(
                                                    client -> client.reading().groupId())),
                                    listsClients);
                            return deferred()
                                    .thenCompose(deferred -> addTopics(topics, deferred, readers))
                                    .thenApply(ok -> json);
                        },
                        gateway.executor());
    }

    private ObjectNode producer(NsqClient client) {
        ObjectNode json = client.json();
        ArrayNode counts = json.putArray("pub_counts");
        client.published().forEach((topic, count) -> {
            if (isWanted(topic, onlyTopic) && gateway.catalog().find(context, topic) != null) {
                counts.addObject()
                        .put("topic", NsqTopics.shown(topic).orElseThrow())
                        .put("count", count);
            }
        });
        return json;
    }

    /** By topic. A message of DPUB enters its topic only when it is due. */
    private CompletableFuture<Map<String, Long>> deferred() {
        ListBacklogsRequest request = ListBacklogsRequest.newBuilder()
                .setTopic(DeclaredNames.topic(DeclaredNames.ROOT, onlyTopic))
                .setWithScheduled(true)
                .setPageSize(1)
                .build();
        return gateway.operations()
                .call(context, MetricServiceGrpc.getListBacklogsMethod(), request)
                .thenApply(found -> found.getScheduledList().stream()
                        .collect(Collectors.toMap(ScheduledBacklog::getTopic, ScheduledBacklog::getRecords)));
    }

    /** Asks for one topic after the other. */
    private CompletableFuture<?> addTopics(ArrayNode all, Map<String, Long> deferred, Readers readers) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (TopicView topic : gateway.catalog()
                .topics(context)
                .filter(one -> isWanted(one.name(), onlyTopic))
                .toList()) {
            done = done.thenComposeAsync(
                            ok -> unlessDeleted(messages(topic.name(), deferred.getOrDefault(topic.name(), 0L))
                                    .thenCompose(messages -> topic(topic, messages, readers))),
                            gateway.executor())
                    .thenAccept(found -> found.filter(json -> onlyChannel.isEmpty()
                                    || !json.path("channels").isEmpty())
                            .ifPresent(all::add));
        }
        return done;
    }

    private static boolean isWanted(String stored, String only) {
        return NsqTopics.shown(stored)
                .filter(name -> only.isEmpty() || only.equals(name))
                .isPresent();
    }

    private static CompletableFuture<Optional<ObjectNode>> unlessDeleted(CompletableFuture<ObjectNode> report) {
        return report.thenApply(Optional::of).exceptionally(failure -> {
            Refusal refusal = Errors.refusal(failure);
            return switch (refusal.reason()) {
                case ERROR_REASON_TOPIC_NOT_FOUND, ERROR_REASON_TOPIC_DELETED, ERROR_REASON_GROUP_NOT_FOUND ->
                    Optional.empty();
                default -> throw refusal;
            };
        });
    }

    private CompletableFuture<Messages> messages(String topic, long deferred) {
        if (!new NsqReports(gateway).reportsMessagesOf(topic)) {
            return CompletableFuture.completedFuture(Messages.NONE);
        }
        return new NsqAdministration(gateway)
                .ends(context, topic, true)
                .thenApply(ends -> new Messages(
                        true,
                        deferred + sum(ends, PartitionOffset::getOffset),
                        sum(ends, PartitionOffset::getRecordsBefore),
                        deferred));
    }

    private CompletableFuture<ObjectNode> topic(TopicView topic, Messages messages, Readers readers) {
        List<QueueGroup> groups = gateway.catalog().groups(context, topic.name());
        ObjectNode json = queue("topic_name", topic.name(), groups.isEmpty() ? messages.stored + messages.deferred : 0)
                .put("message_count", messages.published)
                .put("message_bytes", activity.get(NsqActivity.Kind.PUBLISHED_BYTES, topic.id()))
                .put(
                        "paused",
                        !groups.isEmpty()
                                && groups.stream()
                                        .allMatch(group -> group.getConfig().getPaused()));
        return GrpcFutures.all(groups.stream()
                        .filter(group -> isWanted(group.getName(), onlyChannel))
                        .map(group -> unlessDeleted(partitions(group, messages)
                                .thenApply(partitions -> channel(group, partitions, messages, readers))))
                        .toList())
                .thenApply(channels -> {
                    channels.stream().flatMap(Optional::stream).forEach(json.putArray("channels")::add);
                    return json;
                });
    }

    private CompletableFuture<List<QueuePartition>> partitions(QueueGroup group, Messages messages) {
        if (!messages.areReported) {
            return CompletableFuture.completedFuture(List.of());
        }
        DescribeQueueGroupRequest request = DescribeQueueGroupRequest.newBuilder()
                .setTopic(group.getTopic())
                .setName(group.getName())
                .build();
        return gateway.operations()
                .call(context, QueueGroupServiceGrpc.getDescribeQueueGroupMethod(), request)
                .thenApply(described -> {
                    for (QueuePartition partition : described.getPartitionsList()) {
                        if (partition.hasError()) {
                            throw Errors.refusal(partition.getError());
                        }
                    }
                    return described.getPartitionsList();
                });
    }

    private ObjectNode channel(QueueGroup group, List<QueuePartition> partitions, Messages messages, Readers readers) {
        List<NsqClient> clients = readers.byGroup.getOrDefault(group.getGroupId(), List.of());
        ObjectNode json = queue("channel_name", group.getName(), sum(partitions, QueuePartition::getReady))
                .put("in_flight_count", sum(partitions, QueuePartition::getLeased))
                .put("deferred_count", sum(partitions, QueuePartition::getWaiting) + messages.deferred)
                .put(
                        "message_count",
                        Math.max(0, messages.published - gateway.catalog().offsetsBefore(group)))
                .put("requeue_count", activity.get(NsqActivity.Kind.REQUEUES, group.getGroupId()))
                .put("timeout_count", activity.get(NsqActivity.Kind.TIMEOUTS, group.getGroupId()))
                .put("client_count", clients.size())
                .put("paused", group.getConfig().getPaused());
        clients.stream()
                .filter(client -> readers.areListed)
                .map(NsqClient::json)
                .forEach(json.putArray("clients")::add);
        return json;
    }

    /** What topics and channels have in common. The latency is that of an nsqd that measures none; nsqadmin needs the field. */
    private static ObjectNode queue(String nameField, String stored, long depth) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put(nameField, NsqTopics.shown(stored).orElseThrow())
                .put("depth", depth)
                .put("backend_depth", depth);
        json.putObject("e2e_processing_latency").put("count", 0).putNull("percentiles");
        return json;
    }

    private static <T> long sum(List<T> all, ToLongFunction<T> figure) {
        return all.stream().mapToLong(figure).sum();
    }
}
