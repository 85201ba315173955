package io.holdfast.chaos.upgrade;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ConsumeOpen;
import io.holdfast.v1.ConsumeRequest;
import io.holdfast.v1.ConsumeResponse;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.RecordServiceGrpc;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Members of consumer groups that send all fields of this version, also to coordinators of a released one. */
final class NewMembers {
    /** So that nodes of both versions coordinate some. */
    private static final int GROUPS = 6;

    private NewMembers() {}

    /** @param node runs this version, and the others a released one */
    static void assertGetRecords(ReleasedCluster cluster, int node, String topic) throws IOException {
        ManagedChannel channel = cluster.environment.channel(node);
        try (HoldfastClient client = HoldfastClient.connect(String.join(",", cluster.nodes.addresses()))) {
            for (int i = 0; i < GROUPS; i++) {
                try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of("java-" + i, topic))) {
                    assertThat(consumer.poll(PATIENCE)).isNotEmpty();
                }
                awaitRecord(channel, "stream-" + i, topic);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /** Calls Consume, as the packages for Python, Node.js and Go do. */
    private static void awaitRecord(ManagedChannel channel, String group, String topic) {
        CompletableFuture<Refusal> failure = new CompletableFuture<>();
        StreamObserver<ConsumeRequest> requests = RecordServiceGrpc.newStub(channel)
                .consume(new StreamObserver<>() {
                    @Override
                    public void onNext(ConsumeResponse response) {
                        if (response.getRecordsCount() > 0) {
                            failure.complete(null);
                        }
                    }

                    @Override
                    public void onError(Throwable cause) {
                        failure.complete(Errors.refusal(cause));
                    }

                    @Override
                    public void onCompleted() {}
                });
        requests.onNext(ConsumeRequest.newBuilder()
                .setOpen(ConsumeOpen.newBuilder()
                        .setGroup(group)
                        .addTopics(topic)
                        .setWindowRecords(10)
                        .setProcessingTimeout(Durations.fromMinutes(5))
                        .setCreateWith(ConsumerGroupConfig.getDefaultInstance()))
                .build());
        Refusal refusal = failure.join();
        requests.onCompleted();
        if (refusal != null) {
            assertThat(refusal.isTemporary()).as(refusal.message()).isTrue();
            awaitRecord(channel, group, topic);
        }
    }
}
