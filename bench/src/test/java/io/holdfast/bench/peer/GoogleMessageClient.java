package io.holdfast.bench.peer;

import com.google.api.core.ApiFutureCallback;
import com.google.api.core.ApiFutures;
import com.google.api.gax.batching.BatchingSettings;
import com.google.api.gax.core.NoCredentialsProvider;
import com.google.api.gax.grpc.GrpcTransportChannel;
import com.google.api.gax.rpc.FixedTransportChannelProvider;
import com.google.api.gax.rpc.TransportChannelProvider;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.cloud.pubsub.v1.Publisher;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.cloud.pubsub.v1.SubscriptionAdminClient;
import com.google.cloud.pubsub.v1.SubscriptionAdminSettings;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/** Google's Pub/Sub client. Each part gets explicit credentials, because it would otherwise ask a metadata address for them. */
final class GoogleMessageClient implements MessageClient {
    private static final String TOPICS = "projects/holdfast/topics/";
    private static final String SUBSCRIPTIONS = "projects/holdfast/subscriptions/";
    static final long TUNED_OUTSTANDING = 20_000;
    private static final BatchingSettings TUNED_BATCHES = BatchingSettings.newBuilder()
            .setElementCountThreshold(1000L)
            .setRequestByteThreshold(1_000_000L)
            .setDelayThresholdDuration(Duration.ofMillis(10))
            .build();

    private final TransportChannelProvider transport;
    private final boolean isTuned;

    /** @param isTuned whether batches and flow control are larger than by default */
    GoogleMessageClient(ManagedChannel channel, boolean isTuned) {
        this.transport = FixedTransportChannelProvider.create(GrpcTransportChannel.create(channel));
        this.isTuned = isTuned;
    }

    void createSubscription(String topic, String group, String filter) throws IOException {
        createSubscription(topic, group, filter, false);
    }

    void createSubscription(String topic, String group, String filter, boolean isOrdered) throws IOException {
        try (SubscriptionAdminClient admin = SubscriptionAdminClient.create(SubscriptionAdminSettings.newBuilder()
                .setTransportChannelProvider(transport)
                .setCredentialsProvider(NoCredentialsProvider.create())
                .build())) {
            admin.createSubscription(Subscription.newBuilder()
                    .setName(SUBSCRIPTIONS + group)
                    .setTopic(TOPICS + topic)
                    .setFilter(filter)
                    .setEnableMessageOrdering(isOrdered)
                    .build());
        }
    }

    @Override
    public Sender publish(String topic, byte[] message, Consumer<Throwable> confirmed) throws IOException {
        Publisher.Builder builder = Publisher.newBuilder(TOPICS + topic)
                .setChannelProvider(transport)
                .setCredentialsProvider(NoCredentialsProvider.create());
        Publisher publisher = (isTuned ? builder.setBatchingSettings(TUNED_BATCHES) : builder).build();
        PubsubMessage same =
                PubsubMessage.newBuilder().setData(ByteString.copyFrom(message)).build();
        ApiFutureCallback<String> callback = new ApiFutureCallback<>() {
            @Override
            public void onSuccess(String id) {
                confirmed.accept(null);
            }

            @Override
            public void onFailure(Throwable failure) {
                confirmed.accept(failure);
            }
        };
        return new Sender(
                () -> ApiFutures.addCallback(publisher.publish(same), callback, Runnable::run), publisher::shutdown);
    }

    @Override
    public Running subscribe(String topic, String group, Runnable handler) {
        MessageReceiver receiver = (message, reply) -> {
            handler.run();
            reply.ack();
        };
        Subscriber.Builder builder = Subscriber.newBuilder(SUBSCRIPTIONS + group, receiver)
                .setChannelProvider(transport)
                .setCredentialsProvider(NoCredentialsProvider.create());
        if (isTuned) {
            builder.setFlowControlSettings(Subscriber.Builder.getDefaultFlowControlSettings().toBuilder()
                    .setMaxOutstandingElementCount(TUNED_OUTSTANDING)
                    .build());
        }
        Subscriber subscriber = builder.build();
        subscriber.startAsync().awaitRunning();
        return () -> subscriber.stopAsync().awaitTerminated();
    }
}
