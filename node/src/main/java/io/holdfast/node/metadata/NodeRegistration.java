package io.holdfast.node.metadata;

import io.grpc.StatusRuntimeException;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RegisterRequest;
import io.holdfast.internal.v1.RegisterResponse;
import io.holdfast.node.peer.NodeChannels;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers this node with its current values in the metadata, and waits until its own copy of the metadata contains them. */
public final class NodeRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRegistration.class);
    private static final long CALL_MS = 2_000;
    private static final long RETRY_MS = 50;
    private static final long HELLO_MS = 300;
    private static final long REMIND_NANOS = 10_000_000_000L;
    private static final long STAND_AGAIN_NANOS = 500_000_000L;
    /** Limits the wait to become a voter. It can be in vain, because the leader decides this from the nodes that are available. */
    private static final long VOTE_NANOS = 10_000_000_000L;

    /** The message of a node that finds that it was removed. */
    public static final String REMOVED =
            "this node was removed from the cluster: to bring it back, run 'holdfast node repair DATA_DIR --rejoin'";

    private final NodeRow self;
    private final Map<Integer, String> initialNodes;
    private final Greetings greetings;
    private final NodeChannels channels;
    private final MetadataReplica metadata;
    private final ClusterState state;
    private String lastFailure = "";
    private long stoodAt = System.nanoTime() - STAND_AGAIN_NANOS;

    public NodeRegistration(
            NodeRow self,
            Map<Integer, String> initialNodes,
            Greetings greetings,
            NodeChannels channels,
            MetadataReplica metadata,
            ClusterState state) {
        this.self = self;
        this.initialNodes = initialNodes;
        this.greetings = greetings;
        this.channels = channels;
        this.metadata = metadata;
        this.state = state;
    }

    /**
     * Registers the node. Then waits for a limited time until this node votes in the metadata group, if it should, so that a node reported
     * as ready also counts for majorities. A node with unchanged values needs no leader to start.
     *
     * @param wasMember whether the node is a founder with an intact replica; it then does not wait to become a voter
     * @throws IOException if the node was removed from the cluster, or is too old for it
     */
    public void run(boolean wasMember) throws IOException, InterruptedException {
        boolean accepted = false;
        long remindAt = System.nanoTime() + REMIND_NANOS;
        while (!self.equals(state.image().nodes().get(self.getNodeId()))) {
            if (wasMember && metadata.votes() && metadata.leaderNode() == 0) {
                standIfFirst();
            }
            if (!accepted) {
                accepted = registerAnywhere();
            }
            if (System.nanoTime() - remindAt > 0) {
                remindAt += REMIND_NANOS;
                accepted = false; // a migration may have replaced the row
                LOG.warn(
                        "waiting to register in cluster {}, which needs a majority of the nodes that vote on its"
                                + " metadata{}",
                        state.clusterId(),
                        lastFailure);
            }
            Thread.sleep(accepted ? 5 : RETRY_MS);
        }
        long deadline = System.nanoTime() + VOTE_NANOS;
        while (!wasMember && isToVote() && System.nanoTime() < deadline) {
            Thread.sleep(5);
        }
    }

    /** Whether the leader would make this node a voter if all nodes were available. */
    private boolean isToVote() {
        Peer me = MetadataImage.peer(self);
        return (metadata.isDamaged() || !metadata.group().isMember())
                && MetadataVoters.desired(metadata.voters(), state.image(), node -> false, node -> false)
                        .contains(me);
    }

    /**
     * Starts an election early when a whole cluster starts, because no leader can exist yet. The first initial node does so when most of
     * the others are available and none knows a leader.
     */
    private void standIfFirst() {
        long now = System.nanoTime();
        if (initialNodes.keySet().iterator().next() != self.getNodeId() || now - stoodAt < STAND_AGAIN_NANOS) {
            return;
        }
        int there = 1;
        for (Map.Entry<Integer, String> other : initialNodes.entrySet()) {
            if (other.getKey() == self.getNodeId()) {
                continue;
            }
            try {
                HelloResponse answer = channels.node(other.getValue(), HELLO_MS).hello(greetings.to(other.getKey()));
                if (!answer.getFormation().getClusterId().equals(state.clusterId())) {
                    continue;
                }
                if (answer.getMetadataLeaderNode() != 0) {
                    return;
                }
                there++;
            } catch (StatusRuntimeException e) {
                LOG.debug("{} does not answer: {}", other.getValue(), e.getStatus());
            }
        }
        if (2 * there > initialNodes.size()) {
            stoodAt = now;
            metadata.group().elect();
        }
    }

    private boolean registerAnywhere() throws IOException {
        Set<String> addresses = new LinkedHashSet<>();
        int leader = metadata.leaderNode();
        if (leader == self.getNodeId()) {
            addresses.add(self.getNodeAddress());
        } else if (leader != 0) {
            addresses.add(initialNodes.getOrDefault(leader, state.nodeAddress(leader)));
        }
        addresses.addAll(initialNodes.values());
        greetings
                .callers()
                .values()
                .forEach(caller -> addresses.add(caller.getNode().getNodeAddress()));
        for (String address : addresses) {
            RegisterResponse response = registerAt(address);
            if (response != null && !response.getAccepted()) {
                response = registerAt(response.getMetadataLeaderAddress());
            }
            if (response != null && response.getAccepted()) {
                return true;
            }
        }
        return false;
    }

    /** Null if no node answers at this address. */
    private @Nullable RegisterResponse registerAt(String address) throws IOException {
        if (address.isEmpty()) {
            return null;
        }
        try {
            RegisterResponse response = channels.node(address, CALL_MS)
                    .register(RegisterRequest.newBuilder().setNode(self).build());
            if (response.getRemoved()) {
                throw new IOException(REMOVED);
            }
            if (!response.getRefusal().isEmpty()) {
                throw new IOException(response.getRefusal());
            }
            return response;
        } catch (StatusRuntimeException e) {
            lastFailure = "; " + address + ": " + e.getMessage();
            LOG.debug("{} did not register this node: {}", address, e.getStatus());
            return null;
        }
    }
}
