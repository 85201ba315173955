package io.holdfast.protocols.rocketmq;

import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.NodeView;
import io.holdfast.node.gateway.TopicView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The name server. Clients refresh their routes only every 30 seconds, but repeat a failed send at another broker. So the same queues are
 * writable under up to three names, each on another node. Every other node is a broker without queues, so that it gets the heartbeats.
 */
record Routes(GatewayContext gateway, RocketMqTopics topics) {
    /** The broker from which clients read. Its name must never change: broadcast consumers keep it in their files of offsets. */
    static final String READABLE = "holdfast-a";

    static final int READ_AND_WRITE = 6;

    private static final int WRITE = 2;
    private static final List<String> WRITABLE = List.of(READABLE, "holdfast-b", "holdfast-c");
    private static final int ROUTE = 105;
    private static final int CLUSTER = 106;

    record Broker(String name, String address, boolean hasQueues) {}

    void addTo(RequestTable requests) {
        requests.add(ROUTE, this::route);
        requests.add(CLUSTER, (session, request) -> cluster(session).now());
    }

    /** A lookup creates no topic, because only the first send says how many queues it needs. */
    private CompletableFuture<Response> route(RocketMqSession session, RocketMqFrame request) {
        String name = request.text("topic");
        TopicView known = gateway.catalog().find(session.context(), RocketMqNames.topic(name));
        if (gateway.catalog().isCutOff()) { // a client keeps its name server as long as the connection lasts
            session.connection().execute(session.connection()::close);
            throw new RocketMqError(
                    Response.SYSTEM_ERROR, "use another name server: this node cannot reach a majority");
        }
        if (RocketMqTopics.isReserved(name) || RocketMqNames.isOfGroup(name)) {
            return route(session, name.equals(RocketMqTopics.TEMPLATE) ? RocketMqTopics.TEMPLATE_QUEUES : 1)
                    .now();
        }
        if (known != null) {
            return route(session, known.partitionCount()).now();
        }
        return topics.get(session.context(), name).thenApply(topic -> route(session, topic.partitionCount()));
    }

    private Response route(RocketMqSession session, int queues) {
        ObjectNode route = JsonNodeFactory.instance.objectNode();
        route.putObject("filterServerTable");
        for (Broker broker : brokers(session)) {
            describe(broker, route.withArrayProperty("brokerDatas").addObject());
            if (broker.hasQueues) {
                route.withArrayProperty("queueDatas")
                        .addObject()
                        .put("brokerName", broker.name)
                        .put("perm", broker.name.equals(READABLE) ? READ_AND_WRITE : WRITE)
                        .put("readQueueNums", queues)
                        .put("writeQueueNums", queues)
                        .put("topicSysFlag", 0);
            }
        }
        return Response.of(route);
    }

    private Response cluster(RocketMqSession session) {
        ObjectNode cluster = JsonNodeFactory.instance.objectNode();
        ArrayNode names = cluster.putObject("clusterAddrTable").putArray(RocketMqNames.CLUSTER);
        for (Broker broker : brokers(session)) {
            describe(broker, cluster.withObjectProperty("brokerAddrTable").putObject(broker.name));
            names.add(broker.name);
        }
        return Response.of(cluster);
    }

    private static void describe(Broker broker, ObjectNode json) {
        json.put("cluster", RocketMqNames.CLUSTER)
                .put("brokerName", broker.name)
                .putObject("brokerAddrs")
                .put("0", broker.address);
    }

    private List<Broker> brokers(RocketMqSession session) {
        List<NodeView> nodes = gateway.catalog().nodes();
        SortedMap<Integer, String> up = new TreeMap<>();
        for (NodeView node : nodes) {
            String address = node.gatewayAddresses().get(RocketMqGateway.NAME);
            if (address != null && !node.isDown()) {
                up.put(node.id(), address);
            }
        }
        up.put(
                gateway.catalog().nodeId(),
                Objects.requireNonNull(gateway.config().advertised().gateways().get(RocketMqGateway.NAME)));
        return brokers(
                up.values(),
                nodes.size(),
                session.connection().socket().address().hashCode());
    }

    /**
     * No node has queues under two names, or all attempts of a send could go to it. A name without a node of its own keeps an address, for
     * programs that remember their queues. The list of queues then shrinks by a whole copy, so a hash modulo its size keeps its partition.
     *
     * @param up the addresses of the nodes that answer, by their ids
     * @param client spreads producers over the nodes
     */
    static List<Broker> brokers(Collection<String> up, int nodes, int client) {
        List<String> addresses = new ArrayList<>(up);
        if (addresses.size() > WRITABLE.size()) {
            Collections.rotate(addresses.subList(1, addresses.size()), client);
        }
        return IntStream.range(0, Math.max(addresses.size(), Math.min(nodes, WRITABLE.size())))
                .mapToObj(i -> new Broker(
                        i < WRITABLE.size() ? WRITABLE.get(i) : "holdfast-" + (i + 1),
                        addresses.get(i % addresses.size()),
                        i < Math.min(WRITABLE.size(), addresses.size())))
                .toList();
    }
}
