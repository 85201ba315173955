package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import com.google.pubsub.v1.AcknowledgeRequest;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.PullRequest;
import com.google.pubsub.v1.PullResponse;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.SubscriberGrpc;
import io.grpc.ManagedChannel;
import io.holdfast.chaos.RunningCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Clients of Google Pub/Sub, over gRPC and REST. Their streams have no flow control. */
final class SlowPubSub extends ProtocolClients {
    private final String address = cluster.address(NODE);
    private final String topicName = "projects/holdfast/topics/" + topic;
    private final String subscriptions = "projects/holdfast/subscriptions/" + topic + "~";

    SlowPubSub(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) {
        StreamingPullRequest stream = StreamingPullRequest.newBuilder()
                .setSubscription(subscriptions + group)
                .setClientId(member)
                .setStreamAckDeadlineSeconds(600)
                .build();
        return Map.of(
                "streaming pull", Script.call(address, SubscriberGrpc.getStreamingPullMethod(), stream),
                "pull", Script.call(address, SubscriberGrpc.getPullMethod(), pull(group)),
                "pull by REST", post(subscriptions + group + ":pull", "{\"maxMessages\": 1000}"));
    }

    @Override
    List<Script> uploads(String body) throws IOException {
        PublishRequest request = publish(List.of(body));
        return List.of(
                Script.call(address, PublisherGrpc.getPublishMethod(), request),
                post(topicName + ":publish", JsonFormat.printer().print(request)));
    }

    private Script post(String path, String json) {
        return Script.post(address, "/v1/" + path, "application/json", json);
    }

    @Override
    void run(RoundTrip trip) {
        ManagedChannel channel = SlowGrpc.connect(address);
        try {
            PublisherGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE).publish(publish(trip.bodies));
            trip.isAcknowledged = true;
            var subscriber = SubscriberGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE);
            while (trip.isWaiting()) {
                var acknowledge = AcknowledgeRequest.newBuilder().setSubscription(subscriptions + OWN_GROUP);
                PullResponse response =
                        SlowGrpc.unlessBusy(subscriber::pull, pull(OWN_GROUP), PullResponse.getDefaultInstance());
                for (var pulled : response.getReceivedMessagesList()) {
                    trip.received(pulled.getMessage().getData().toStringUtf8());
                    acknowledge.addAckIds(pulled.getAckId());
                }
                if (acknowledge.getAckIdsCount() > 0) {
                    subscriber.acknowledge(acknowledge.build());
                }
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private PublishRequest publish(List<String> bodies) {
        PublishRequest.Builder request = PublishRequest.newBuilder().setTopic(topicName);
        bodies.forEach(body -> request.addMessagesBuilder().setData(ByteString.copyFromUtf8(body)));
        return request.build();
    }

    private PullRequest pull(String group) {
        return PullRequest.newBuilder()
                .setSubscription(subscriptions + group)
                .setMaxMessages(1_000)
                .build();
    }
}
