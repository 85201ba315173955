package io.holdfast.protocols.nsq;

import com.google.common.net.HostAndPort;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.NodeView;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.QueueGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Lists nodes, topics and channels in the JSON of nsqd and nsqlookupd. Any thread. */
record NsqReports(GatewayContext gateway) {
    /** Each node serves each topic, so more would only cost connections. */
    private static final int PRODUCERS_MAX = 3;

    private static final String TCP = Setting.LISTEN_NSQ_PORT.gateway();
    private static final String HTTP = Setting.LISTEN_NSQ_HTTP_PORT.gateway();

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
        producersOf(topic).map(NsqReports::producer).forEach(json.putArray("producers")::add);
        return json;
    }

    private Stream<NodeView> producersOf(String topic) {
        List<NodeView> nodes = new ArrayList<>(producers().toList());
        Collections.rotate(nodes, topic.hashCode());
        return nodes.stream().limit(PRODUCERS_MAX);
    }

    /** Whether this node reports the messages of a topic. Of the nodes that a lookup names, the one with the lowest id does. */
    boolean reportsMessagesOf(String topic) {
        int self = gateway.catalog().nodeId();
        return firstWithHttp(producersOf(topic))
                        .or(() -> firstWithHttp(gateway.catalog().nodes().stream()))
                        .orElse(self)
                == self;
    }

    private static Optional<Integer> firstWithHttp(Stream<NodeView> nodes) {
        return nodes.filter(node -> !node.isDown() && node.gatewayAddresses().containsKey(HTTP))
                .map(NodeView::id)
                .min(Comparator.naturalOrder());
    }

    ObjectNode nodes(RequestContext context) {
        ObjectNode topics = topics(context);
        ArrayNode tombstones = topics.putArray("tombstones");
        topics.path("topics").forEach(topic -> tombstones.add(false));
        ObjectNode json = object();
        producers().map(node -> producer(node).setAll(topics)).forEach(json.putArray("producers")::add);
        return json;
    }

    private Stream<NodeView> producers() {
        return gateway.catalog().nodes().stream()
                .filter(node -> !node.isDown() && node.gatewayAddresses().containsKey(TCP));
    }

    private static ObjectNode producer(NodeView node) {
        HostAndPort tcp = HostAndPort.fromString(node.gatewayAddresses().getOrDefault(TCP, ""));
        HostAndPort http = HostAndPort.fromString(node.gatewayAddresses().getOrDefault(HTTP, ""));
        return object().put("remote_address", tcp.toString())
                .put("hostname", tcp.getHost())
                .put("broadcast_address", tcp.getHost())
                .put("tcp_port", tcp.getPort())
                .put("http_port", http.getPortOrDefault(0))
                .put("version", NsqGateway.VERSION);
    }
}
