package io.holdfast.chaos;

import io.grpc.StatusRuntimeException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.TopicConfig;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.TopicServiceGrpc;

/** Creates topics that claim subjects, on three nodes. */
public final class HomeTopics {
    private HomeTopics() {}

    /** Returns when the topic has leaders, and all nodes know it. */
    public static void create(
            EmbeddedCluster cluster,
            HoldfastClient client,
            String topic,
            int partitions,
            int replicas,
            String... subjects) {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(partitions)
                                .replicas(replicas)
                                .subjects(subjects)
                                .partitioner(Partitioner.RANGES) // so that it can grow
                                .build());
        client.topics().offsets(topic, Position.latest()); // waits for the leaders
        awaitMetadata(cluster, topic);
    }

    /** Returns when all nodes have the present metadata. */
    public static void awaitMetadata(EmbeddedCluster cluster, String topic) {
        GetTopicRequest request = GetTopicRequest.newBuilder()
                .setName(topic)
                .setLinearizable(true)
                .build();
        for (int node = 1; node <= 3; node++) {
            TopicServiceGrpc.TopicServiceBlockingStub topics = TopicServiceGrpc.newBlockingStub(cluster.channel(node));
            RunningCluster.await("current metadata", RunningCluster.PATIENCE, () -> {
                try {
                    return topics.getTopic(request).hasTopic();
                } catch (StatusRuntimeException e) {
                    return false;
                }
            });
        }
    }
}
