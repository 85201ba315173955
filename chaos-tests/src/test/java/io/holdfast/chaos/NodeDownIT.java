package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeState;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.GetRoutesRequest;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.RouteServiceGrpc;
import io.holdfast.v1.SetNodeStateRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of topics and nodes while one of three nodes is cordoned or down, and the errors while two are down. No partition is ever written. */
@Tag("both-engines")
class NodeDownIT {
    private EmbeddedCluster cluster;
    private HoldfastClient client;

    @Test
    void shouldKeepEachMajorityOrNameTheNodesThatItLacks() throws Exception {
        try (EmbeddedCluster started = EmbeddedCluster.startWith(3, List.of());
                HoldfastClient connected = HoldfastClient.connect(started.address(1))) {
            cluster = started;
            client = connected;

            addsTheMissingReplicaAfterACordon();
            client.topics().create("fewer", 3, 3);
            cluster.stop(3);
            refusesToRemoveANodeThatTheMetadataNeed();
            keepsReplicasThatAreUp();
            cluster.stop(2);
            namesTheNodesThatAreDown();
            cluster.passed();
        }
    }

    private void addsTheMissingReplicaAfterACordon() {
        client.cluster().setNodeState(3, NodeState.CORDONED);
        client.topics().create("late", 1, 3);
        client.cluster().setNodeState(3, NodeState.ACTIVE);

        awaitReplicas("late", 3);
    }

    private void refusesToRemoveANodeThatTheMetadataNeed() {
        SetNodeStateRequest removal = SetNodeStateRequest.newBuilder()
                .setNodeId(2)
                .setState(io.holdfast.v1.NodeState.NODE_STATE_REMOVING)
                .setPlanOnly(true)
                .build();

        awaitError(
                "without node 2, the metadata group would have no majority",
                () -> ClusterServiceGrpc.newBlockingStub(cluster.channel(1)).setNodeState(removal));
    }

    private void keepsReplicasThatAreUp() {
        RunningCluster.await(
                "node 2 to miss node 3",
                RunningCluster.PATIENCE,
                () -> !client.cluster()
                        .describe(cluster.address(2))
                        .nodes()
                        .get(2)
                        .reachable());

        client.topics().update("fewer", config -> config.replicas(1));

        awaitReplicas("fewer", 1);
        assertThat(nodesOf("fewer")).hasSize(3).noneMatch(nodes -> nodes.contains(3));
    }

    private void namesTheNodesThatAreDown() {
        String why = " has no majority (node 2 does not answer, node 3 does not answer)";
        ReadRequest read = ReadRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic("late"))
                .setStart(Start.newBuilder().setEarliest(true))
                .build();
        ListTopicsRequest list =
                ListTopicsRequest.newBuilder().setLinearizable(true).build();

        awaitError(
                "run `holdfast doctor`: the partition" + why,
                () -> LogServiceGrpc.newBlockingStub(cluster.channel(1))
                        .withDeadlineAfter(3, TimeUnit.SECONDS)
                        .read(read));
        awaitError(
                "UNAVAILABLE: run `holdfast doctor`: the metadata group" + why,
                () -> TopicServiceGrpc.newBlockingStub(cluster.channel(1)).listTopics(list));
    }

    private void awaitReplicas(String topic, int replicas) {
        RunningCluster.await(
                replicas + " replicas of " + topic,
                RunningCluster.PATIENCE,
                () -> nodesOf(topic).stream().allMatch(nodes -> nodes.size() == replicas)
                        && client.cluster().describe(cluster.address(1)).nodes().stream()
                                .allMatch(node -> node.arriving() + node.leaving() == 0));
    }

    private List<List<Integer>> nodesOf(String topic) {
        return RouteServiceGrpc.newBlockingStub(cluster.channel(1))
                .getRoutes(GetRoutesRequest.newBuilder().addTopics(topic).build())
                .getRoutesList()
                .stream()
                .map(route -> route.getReplicaNodesList())
                .toList();
    }

    private static void awaitError(String text, Runnable call) {
        RunningCluster.await("the error: " + text, RunningCluster.PATIENCE, () -> {
            try {
                call.run();
                return false;
            } catch (StatusRuntimeException e) {
                return e.getMessage().contains(text);
            }
        });
    }
}
