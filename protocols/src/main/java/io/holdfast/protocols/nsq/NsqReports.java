package io.holdfast.protocols.nsq;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.HostAndPort;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.NodeView;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.DescribeQueueGroupResponse;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueuePartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Describes nodes, topics and channels in the JSON of nsqd and nsqlookupd. Figures are those of the whole cluster. Any thread. */
record NsqReports(GatewayContext gateway) {
    /** Each node serves each topic, so more would only cost connections. */
    private static final int PRODUCERS_MAX = 3;

    private static final String TCP = Setting.LISTEN_NSQ_PORT.gateway();

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    ObjectNode info() {
        return producers()
                .filter(node -> node.id() == gateway.catalog().nodeId())
                .map(NsqReports::producer)
                .findAny()
                .orElseGet(() -> object().put("version", NsqGateway.VERSION));
    }

    ObjectNode topics(RequestContext context) {
        return names("topics", gateway.catalog().topics(context).map(TopicView::name));
    }

    ObjectNode channels(RequestContext context, String topic) {
        return names(
                "channels", gateway.catalog().groups(context, topic).stream().map(QueueGroup::getName));
    }

    private static ObjectNode names(String field, Stream<String> stored) {
        ObjectNode json = object();
        stored.flatMap(name -> NsqTopics.shown(name).stream()).forEach(json.putArray(field)::add);
        return json;
    }

    ObjectNode lookup(RequestContext context, String topic) {
        ObjectNode json = channels(context, topic);
        List<NodeView> nodes = new ArrayList<>(producers().toList());
        Collections.rotate(nodes, topic.hashCode());
        nodes.stream().limit(PRODUCERS_MAX).map(NsqReports::producer).forEach(json.putArray("producers")::add);
        return json;
    }

    ObjectNode nodes(RequestContext context) {
        ObjectNode topics = topics(context);
        ArrayNode tombstones = topics.putArray("tombstones");
        topics.path("topics").forEach(topic -> tombstones.add(false));
        ObjectNode json = object();
        producers().map(node -> producer(node).<ObjectNode>setAll(topics)).forEach(json.putArray("producers")::add);
        return json;
    }

    private Stream<NodeView> producers() {
        return gateway.catalog().nodes().stream()
                .filter(node -> !node.isDown() && node.gatewayAddresses().containsKey(TCP));
    }

    private static ObjectNode producer(NodeView node) {
        HostAndPort tcp = HostAndPort.fromString(node.gatewayAddresses().getOrDefault(TCP, ""));
        HostAndPort http = HostAndPort.fromString(
                node.gatewayAddresses().getOrDefault(Setting.LISTEN_NSQ_HTTP_PORT.gateway(), ""));
        return object().put("remote_address", tcp.toString())
                .put("hostname", tcp.getHost())
                .put("broadcast_address", tcp.getHost())
                .put("tcp_port", tcp.getPort())
                .put("http_port", http.getPortOrDefault(0))
                .put("version", NsqGateway.VERSION);
    }

    /** An empty name stands for all. It asks for one topic after the other. */
    CompletableFuture<ObjectNode> stats(RequestContext context, String onlyTopic, String onlyChannel) {
        ObjectNode json = object().put("version", NsqGateway.VERSION).put("health", "OK");
        ArrayNode all = json.putArray("topics");
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (TopicView topic : gateway.catalog()
                .topics(context)
                .filter(one -> isWanted(one.name(), onlyTopic))
                .toList()) {
            done = done.thenComposeAsync(
                            ok -> unlessDeleted(topic(context, topic.name(), onlyChannel)), gateway.executor())
                    .thenAccept(found -> found.ifPresent(all::add));
        }
        return done.thenApply(ok -> json);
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

    private static boolean isWanted(String stored, String only) {
        return NsqTopics.shown(stored)
                .filter(name -> only.isEmpty() || only.equals(name))
                .isPresent();
    }

    private CompletableFuture<ObjectNode> topic(RequestContext context, String topic, String onlyChannel) {
        List<QueueGroup> groups = gateway.catalog().groups(context, topic);
        CompletableFuture<List<Optional<ObjectNode>>> channels = GrpcFutures.all(groups.stream()
                .filter(group -> isWanted(group.getName(), onlyChannel))
                .map(group -> unlessDeleted(channel(context, group)))
                .toList());
        return GrpcFutures.all(List.of(offsetSum(context, topic, false), offsetSum(context, topic, true)))
                .thenCombine(channels, (offsets, described) -> {
                    long end = offsets.get(1);
                    long depth = groups.isEmpty() ? Math.max(0, end - offsets.get(0)) : 0;
                    ObjectNode json = object().put(
                                    "topic_name", NsqTopics.shown(topic).orElseThrow())
                            .put("depth", depth)
                            .put("backend_depth", depth)
                            .put("message_count", end)
                            .put(
                                    "paused",
                                    !groups.isEmpty()
                                            && groups.stream()
                                                    .allMatch(group ->
                                                            group.getConfig().getPaused()));
                    described.stream().flatMap(Optional::stream).forEach(json.putArray("channels")::add);
                    return json;
                });
    }

    private CompletableFuture<Long> offsetSum(RequestContext context, String topic, boolean isEnd) {
        return new NsqAdministration(gateway)
                .offsets(context, topic, isEnd)
                .thenApply(all -> all.stream().reduce(0L, Long::sum));
    }

    private CompletableFuture<ObjectNode> channel(RequestContext context, QueueGroup group) {
        DescribeQueueGroupRequest request = DescribeQueueGroupRequest.newBuilder()
                .setTopic(group.getTopic())
                .setName(group.getName())
                .build();
        return gateway.operations()
                .call(context, QueueGroupServiceGrpc.getDescribeQueueGroupMethod(), request)
                .thenApply(described -> object().put(
                                "channel_name", NsqTopics.shown(group.getName()).orElseThrow())
                        .put("depth", sum(described, QueuePartition::getReady))
                        .put("backend_depth", sum(described, QueuePartition::getReady))
                        .put("in_flight_count", sum(described, QueuePartition::getLeased))
                        .put("deferred_count", sum(described, QueuePartition::getWaiting))
                        .put("paused", group.getConfig().getPaused()));
    }

    private static long sum(DescribeQueueGroupResponse described, ToLongFunction<QueuePartition> figure) {
        long sum = 0;
        for (QueuePartition partition : described.getPartitionsList()) {
            if (partition.hasError()) {
                throw Errors.refusal(partition.getError());
            }
            sum += figure.applyAsLong(partition);
        }
        return sum;
    }
}
