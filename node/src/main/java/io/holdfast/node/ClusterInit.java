package io.holdfast.node;

import com.google.common.util.concurrent.RateLimiter;
import io.grpc.StatusRuntimeException;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.peer.NodeChannels;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tells the initial node with the lowest id to form a new cluster. The node stores no permission, so this class repeats the request until
 * the node has a cluster. It calls the node port, with the certificate of a node. One thread.
 */
public final class ClusterInit {
    private static final long CALL_MS = 5_000;
    private static final long RETRY_MS = 200;
    private static final double REMINDERS_PER_SECOND = 0.1;

    private ClusterInit() {}

    /** @param isNew false if the node had its cluster before the first request */
    public record Outcome(String clusterId, boolean isNew) {}

    /**
     * Blocks until that node has a cluster.
     *
     * @param config of any node of the cluster
     * @param onWait gets what is missing, every few seconds
     */
    public static Outcome run(NodeConfig config, Consumer<String> onWait) throws IOException, InterruptedException {
        Steps steps = new Steps();
        try {
            NodeChannels channels =
                    steps.started("channels", new NodeChannels(NodeFoundation.tls(config, steps), () -> ""));
            return ask(channels, config.initialNodes().entrySet().iterator().next(), onWait);
        } finally {
            steps.stopAll();
        }
    }

    private static Outcome ask(NodeChannels channels, Map.Entry<Integer, String> first, Consumer<String> onWait)
            throws IOException, InterruptedException {
        HelloRequest request = HelloRequest.newBuilder()
                .setToNodeId(first.getKey())
                .setFormsCluster(true)
                .build();
        RateLimiter reminders = RateLimiter.create(REMINDERS_PER_SECOND);
        reminders.acquire(); // an ordinary start needs no reminder
        boolean wasEmpty = false;
        while (true) {
            String missing = "all nodes of cluster.initial-nodes to start";
            try {
                HelloResponse answer = channels.node(first.getValue(), CALL_MS).hello(request);
                if (answer.getNode().getNodeId() != first.getKey()) {
                    throw new IOException("correct cluster.initial-nodes: " + first.getValue() + " is node "
                            + answer.getNode().getNodeId() + ", not node " + first.getKey());
                }
                if (answer.hasFormation()) {
                    Formation formation = answer.getFormation();
                    return new Outcome(formation.getClusterId(), wasEmpty && isFounder(answer.getNode(), formation));
                }
                wasEmpty = true;
            } catch (StatusRuntimeException e) {
                missing = "node " + first.getKey() + " at " + first.getValue() + ": " + e.getMessage();
            }
            if (reminders.tryAcquire()) {
                onWait.accept("waiting for " + missing);
            }
            Thread.sleep(RETRY_MS);
        }
    }

    private static boolean isFounder(NodeRow node, Formation formation) {
        return formation.getMembersList().stream()
                .anyMatch(member -> member.getIncarnation().equals(node.getIncarnation()));
    }
}
