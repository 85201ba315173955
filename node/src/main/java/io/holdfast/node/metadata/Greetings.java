package io.holdfast.node.metadata;

import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.NodeRow;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The greetings that this node sends and has received. A node that lost its data learns from its callers that it has a cluster, and where
 * the other nodes are, even if its settings name none of them. In memory only. Any thread.
 */
public final class Greetings {
    private static final Logger LOG = LoggerFactory.getLogger(Greetings.class);
    private static final int CALLERS_MAX = 1_000;

    /** A running node greets the others each second. */
    private static final Duration LATELY = Duration.ofSeconds(10);

    private final NodeIdentity identity;
    private final Map<Integer, HelloRequest> callers = new ConcurrentHashMap<>();
    private final Map<Integer, Long> calledNanos = new ConcurrentHashMap<>();
    private final RateLimiter warnings = RateLimiter.create(1 / 60.0);
    private final AtomicBoolean isAskedToForm = new AtomicBoolean();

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

    public void received(HelloRequest greeting) {
        if (ClusterIds.differ(identity.clusterId(), greeting.getClusterId())) {
            warnOfOtherCluster(greeting);
            return;
        }
        NodeRow caller = greeting.getNode();
        int self = identity.self().getNodeId();
        boolean isForThisNode = greeting.getToNodeId() == 0 || greeting.getToNodeId() == self;
        if (isForThisNode && greeting.getFormsCluster()) {
            isAskedToForm.set(true);
        }
        if (isForThisNode
                && caller.getNodeId() != self
                && isAddress(caller.getNodeAddress())
                && (callers.size() < CALLERS_MAX || callers.containsKey(caller.getNodeId()))) {
            callers.put(caller.getNodeId(), greeting);
            calledNanos.put(caller.getNodeId(), System.nanoTime());
        }
    }

    private void warnOfOtherCluster(HelloRequest other) {
        if (warnings.tryAcquire()) {
            LOG.warn(
                    "node {} at {} calls this node, but belongs to cluster {} and not to {}",
                    other.getNode().getNodeId(),
                    other.getNode().getNodeAddress(),
                    other.getClusterId(),
                    identity.clusterId());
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

    /** Whether {@code holdfast cluster init} has greeted this node since the last call of this method. */
    boolean takeRequestToForm() {
        return isAskedToForm.getAndSet(false);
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
