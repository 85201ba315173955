package io.holdfast.node.metadata;

import com.google.common.net.HostAndPort;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.NodeRow;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The greetings that this node sends and has received. A node that lost its data learns from its callers that it has a cluster, and where
 * the other nodes are, even if its settings name none of them. In memory only. Any thread.
 */
public final class Greetings {
    private static final int CALLERS_MAX = 1_000;

    /** A running node greets the others each second. */
    private static final Duration LATELY = Duration.ofSeconds(10);

    private final NodeIdentity identity;
    private final Map<Integer, HelloRequest> callers = new ConcurrentHashMap<>();
    private final Map<Integer, Long> calledNanos = new ConcurrentHashMap<>();
    private volatile Consumer<HelloRequest> onOtherCluster = greeting -> {};

    public Greetings(NodeIdentity identity) {
        this.identity = identity;
    }

    /** A greeting for the node with this id. */
    public HelloRequest to(int nodeId) {
        return HelloRequest.newBuilder()
                .setNode(identity.self())
                .setClusterId(identity.clusterId())
                .setToNodeId(nodeId)
                .build();
    }

    /** Sets what is called with the greetings of nodes of other clusters. */
    public void onOtherCluster(Consumer<HelloRequest> listener) {
        onOtherCluster = listener;
    }

    public void received(HelloRequest greeting) {
        if (ClusterIds.differ(identity.clusterId(), greeting.getClusterId())) {
            onOtherCluster.accept(greeting);
            return;
        }
        NodeRow caller = greeting.getNode();
        int self = identity.self().getNodeId();
        boolean isForThisNode = greeting.getToNodeId() == 0 || greeting.getToNodeId() == self;
        if (isForThisNode
                && caller.getNodeId() != self
                && isAddress(caller.getNodeAddress())
                && (callers.size() < CALLERS_MAX || callers.containsKey(caller.getNodeId()))) {
            callers.put(caller.getNodeId(), greeting);
            calledNanos.put(caller.getNodeId(), System.nanoTime());
        }
    }

    private static boolean isAddress(String text) {
        try {
            HostAndPort address = HostAndPort.fromString(text);
            return address.hasPort() && !address.getHost().isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** The last greeting of each node that has called this one, by node id. */
    Map<Integer, HelloRequest> callers() {
        return Map.copyOf(callers);
    }

    /** The highest level that a node supports, if it has called this one lately; otherwise 0. */
    public int presentLevelOf(int nodeId) {
        Long called = calledNanos.get(nodeId);
        return called != null && System.nanoTime() - called < LATELY.toNanos()
                ? lastOf(nodeId).getFeatureLevel()
                : 0;
    }

    /** The address of a node that has called this one; empty if it has not. */
    public String addressOf(int nodeId) {
        return lastOf(nodeId).getNodeAddress();
    }

    private NodeRow lastOf(int nodeId) {
        return callers.getOrDefault(nodeId, HelloRequest.getDefaultInstance()).getNode();
    }
}
