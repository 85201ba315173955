package io.holdfast.node.upgrade;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.FollowMetadataRequest;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.peer.NodeChannels;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Finds running nodes of older versions that serve clients below {@link FeatureLevel#SERVED}. This version cannot run beside them. */
public final class OlderNodes {
    /** Includes the first connection of a process that has just started. */
    private static final long CALL_MS = 5_000;

    /** Before every entry, so the answer has the whole metadata instead of commands. */
    private static final long NO_INDEX = -1;

    private OlderNodes() {}

    /**
     * Asks all these nodes at once, and blocks until each has answered or failed.
     *
     * @param addresses by node id
     * @return the nodes that have answered, unless they belong to another cluster
     * @throws ConfigException if one of them is such a node
     */
    public static Set<Integer> check(
            NodeChannels channels, Map<Integer, String> addresses, IntFunction<HelloRequest> greetings) {
        Map<Integer, CompletableFuture<HelloResponse>> calls = new HashMap<>();
        addresses.forEach((id, address) -> {
            channels.retryNow(address);
            calls.put(id, channels.ask(address, CALL_MS, stub -> stub.hello(greetings.apply(id))));
        });
        Set<Integer> answered = new HashSet<>();
        calls.forEach((id, call) -> {
            HelloResponse answer = call.exceptionally(failure -> HelloResponse.getDefaultInstance())
                    .join();
            if (answer.getNode().getNodeId() == id
                    && !ClusterIds.differ(
                            greetings.apply(id).getClusterId(),
                            answer.getFormation().getClusterId())) {
                check(channels, addresses.getOrDefault(id, ""), answer);
                answered.add(id);
            }
        });
        return answered;
    }

    private static void check(NodeChannels channels, String address, HelloResponse answer) {
        NodeRow node = answer.getNode();
        String runs = ": node " + node.getNodeId() + " runs version " + node.getVersion();
        if (node.getFeatureLevel() < FeatureLevel.SERVED) {
            throw refusal("upgrade all nodes to version 0.4, and run 'holdfast cluster upgrade'", runs);
        }
        // A node of this version can have a lower level too, but it is raising that level, and serves nobody.
        int level = answer.getServedLevel() < FeatureLevel.SERVED ? levelOfCluster(channels, address) : 0;
        if (level > 0 && level < FeatureLevel.SERVED) {
            throw refusal(
                    "run 'holdfast cluster upgrade', and start this node again", runs + " at feature level " + level);
        }
    }

    /** 0 if the node does not know it. */
    private static int levelOfCluster(NodeChannels channels, String address) {
        FollowMetadataRequest all =
                FollowMetadataRequest.newBuilder().setAppliedIndex(NO_INDEX).build();
        return channels.ask(address, CALL_MS, stub -> stub.followMetadata(all))
                .thenApply(answer -> answer.getImage().getNodes().getFeatureLevel())
                .exceptionally(failure -> 0)
                .join();
    }

    private static ConfigException refusal(String step, String why) {
        return new ConfigException("first " + step + why + ", and this version joins running nodes only from feature"
                + " level " + FeatureLevel.SERVED + " on. Or stop all nodes, and start them with this version"
                + " (docs/operate/upgrade.md)");
    }
}
