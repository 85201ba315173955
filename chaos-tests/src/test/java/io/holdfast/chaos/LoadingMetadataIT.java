package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.client.HoldfastClient;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.GetRoutesRequest;
import io.holdfast.v1.ListConsumerGroupsRequest;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.RouteServiceGrpc;
import io.holdfast.v1.TopicServiceGrpc;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** A node starts alone, with metadata that lack a topic. */
class LoadingMetadataIT {
    private static final short METADATA_VERSION = 8;
    private static final short LIST_GROUPS_VERSION = 2;

    @Test
    void shouldNotReportAsMissingWhatItHasNotLoaded() throws Exception {
        try (EmbeddedCluster cluster =
                EmbeddedCluster.startWith(3, List.of("raft.checkpoint-entries=1", RunningCluster.KAFKA))) {
            try (HoldfastClient client = cluster.connect()) {
                client.topics().create("known", 1, 1);
            }
            cluster.stop(1);
            try (HoldfastClient client = HoldfastClient.connect(cluster.address(2))) {
                client.topics().create("newer", 1, 1);
            }
            cluster.stop(2);
            cluster.stop(3);
            cluster.start(1);

            assertGrpcWaits(cluster.address(1));
            assertKafkaWaits(cluster);

            cluster.start(2);
            try (HoldfastClient client = HoldfastClient.connect(cluster.address(1))) {
                assertThat(client.topics().list()).hasSize(2);
            }
            cluster.passed();
        }
    }

    private static void assertGrpcWaits(String address) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(address).usePlaintext().build();
        try {
            var routes = RouteServiceGrpc.newBlockingStub(channel);
            assertThat(routes.getRoutes(routesOf("known")).getRoutesCount()).isEqualTo(1);
            assertThatThrownBy(() -> routes.getRoutes(routesOf("newer"))).hasMessageContaining("UNAVAILABLE");
            assertThatThrownBy(() -> TopicServiceGrpc.newBlockingStub(channel)
                            .listTopics(ListTopicsRequest.getDefaultInstance()))
                    .hasMessageContaining("UNAVAILABLE");
            assertThatThrownBy(() -> ConsumerGroupServiceGrpc.newBlockingStub(channel)
                            .listConsumerGroups(ListConsumerGroupsRequest.getDefaultInstance()))
                    .hasMessageContaining("UNAVAILABLE");
        } finally {
            channel.shutdownNow();
        }
    }

    private static GetRoutesRequest routesOf(String topic) {
        return GetRoutesRequest.newBuilder().addTopics(topic).build();
    }

    private static void assertKafkaWaits(RunningCluster cluster) throws IOException {
        try (KafkaSocket socket = KafkaSocket.to(cluster, 1)) {
            socket.send(
                    METADATA_VERSION,
                    new MetadataRequestData()
                            .setAllowAutoTopicCreation(false)
                            .setTopics(List.of(new MetadataRequestTopic().setName("newer"))));
            MetadataResponseData response = socket.receive(METADATA_VERSION, new MetadataResponseData());
            assertThat(response.topics().find("newer").errorCode()).isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());

            socket.send(LIST_GROUPS_VERSION, new ListGroupsRequestData());
            assertThatThrownBy(socket::receiveFrame).isInstanceOf(IOException.class);
        }
    }
}
