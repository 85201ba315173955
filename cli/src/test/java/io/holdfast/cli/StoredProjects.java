package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import com.google.pubsub.v1.AcknowledgeRequest;
import com.google.pubsub.v1.DeleteTopicRequest;
import com.google.pubsub.v1.DetachSubscriptionRequest;
import com.google.pubsub.v1.ExpirationPolicy;
import com.google.pubsub.v1.ListSubscriptionsRequest;
import com.google.pubsub.v1.ListTopicsRequest;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.PullRequest;
import com.google.pubsub.v1.PushConfig;
import com.google.pubsub.v1.SubscriberGrpc;
import com.google.pubsub.v1.Subscription;
import com.google.pubsub.v1.Topic;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Topics and subscriptions of Google Pub/Sub, written in two parts: one for a checkpoint, and one for the log after it. */
final class StoredProjects implements AutoCloseable {
    private static final String PROJECT = "projects/shop";
    private static final Topic ORDERS = Topic.newBuilder()
            .setName(PROJECT + "/topics/orders~eu")
            .putLabels("team", "sales")
            .setMessageRetentionDuration(Durations.fromDays(3))
            .setState(Topic.State.ACTIVE)
            .build();
    private static final Subscription OLD = Subscription.newBuilder()
            .setName(PROJECT + "/subscriptions/old")
            .setTopic(ORDERS.getName())
            .setAckDeadlineSeconds(20)
            .putLabels("team", "billing")
            .setMessageRetentionDuration(Durations.fromDays(20))
            .setRetainAckedMessages(true)
            .setEnableExactlyOnceDelivery(true)
            .setExpirationPolicy(ExpirationPolicy.newBuilder().setTtl(Durations.fromDays(40)))
            .setPushConfig(PushConfig.getDefaultInstance())
            .setTopicMessageRetentionDuration(ORDERS.getMessageRetentionDuration())
            .setState(Subscription.State.ACTIVE)
            .build();
    private static final Subscription DETACHED =
            OLD.toBuilder().setName(PROJECT + "/subscriptions/detached").build();
    private static final TopicPartition REPORTS = TopicPartition.of("slow-reports", 0);

    private final ManagedChannel channel;
    private final PublisherGrpc.PublisherBlockingStub topics;
    private final SubscriberGrpc.SubscriberBlockingStub subscriptions;

    StoredProjects(String address) {
        channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .build();
        topics = PublisherGrpc.newBlockingStub(channel).withWaitForReady();
        subscriptions = SubscriberGrpc.newBlockingStub(channel).withWaitForReady();
    }

    void writeFirst() {
        topics.createTopic(ORDERS);
        subscriptions.createSubscription(OLD);
    }

    void writeSecond() {
        topics.deleteTopic(
                DeleteTopicRequest.newBuilder().setTopic(ORDERS.getName()).build());
        topics.createTopic(ORDERS);
        subscriptions.createSubscription(DETACHED);
        topics.detachSubscription(DetachSubscriptionRequest.newBuilder()
                .setSubscription(DETACHED.getName())
                .build());
    }

    /** From level 3 on. The deadlines of two messages expire, and the first is then acknowledged. Their topic keeps them without limit. */
    void writeLateAcknowledgement(HoldfastClient client) throws InterruptedException {
        String name = "projects/holdfast/subscriptions/slow";
        client.topics().create(REPORTS.topic(), 1, 1);
        client.queueGroups()
                .create(
                        REPORTS.topic(),
                        "slow",
                        QueueGroupConfig.builder().lease(Duration.ofSeconds(1)).build());
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(REPORTS.topic(), null, new byte[1])).join();
            producer.send(ProducerRecord.of(REPORTS.topic(), null, new byte[1])).join();
        }
        String first = subscriptions
                .pull(PullRequest.newBuilder()
                        .setSubscription(name)
                        .setMaxMessages(2)
                        .build())
                .getReceivedMessages(0)
                .getAckId();
        while (phases(client).contains(RecordPhase.LEASED)) {
            Thread.sleep(50);
        }
        subscriptions.acknowledge(AcknowledgeRequest.newBuilder()
                .setSubscription(name)
                .addAckIds(first)
                .build());
    }

    static void assertLateAcknowledgement(HoldfastClient client) {
        assertThat(phases(client)).containsExactly(RecordPhase.SETTLED, RecordPhase.READY);
    }

    private static List<RecordPhase> phases(HoldfastClient client) {
        return Stream.of(0, 1)
                .map(offset ->
                        client.queueGroups().explain(REPORTS, offset, "slow").phase())
                .toList();
    }

    void assertProjects() {
        assertThat(topics.listTopics(ListTopicsRequest.newBuilder()
                                .setProject(PROJECT)
                                .build())
                        .getTopicsList())
                .containsExactly(ORDERS);
        assertThat(subscriptions
                        .listSubscriptions(ListSubscriptionsRequest.newBuilder()
                                .setProject(PROJECT)
                                .build())
                        .getSubscriptionsList())
                .containsExactly(
                        DETACHED.toBuilder().setDetached(true).build(),
                        OLD.toBuilder().setTopic("_deleted-topic_").build());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
