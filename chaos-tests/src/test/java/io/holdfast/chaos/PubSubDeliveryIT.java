package io.holdfast.chaos;

import static io.holdfast.chaos.PubSubProject.assertCode;
import static io.holdfast.chaos.PubSubProject.message;
import static io.holdfast.chaos.PubSubProject.texts;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.gax.batching.FlowControlSettings;
import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.ReceivedMessage;
import io.grpc.Status.Code;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Publish, pull, streaming pull, acknowledgements and deadlines, through a follower. */
@Tag("both-engines")
@Tag("smoke")
class PubSubDeliveryIT extends PubSubCluster {
    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
    }

    @Test
    void shouldGiveEachSubscriptionWhatWasPublishedSinceItsCreation() {
        publish("early");
        List<String> both = List.of(subscribe(), project.subscribe(topic, "audit", settings -> {}));
        PubsubMessage.Builder sent = message("").putAttributes("city", "Zürich").putAttributes("empty", "");
        long before = System.currentTimeMillis();

        sent.setMessageId(project.publish(topic, sent));

        for (String subscription : both) {
            assertThat(project.pull(subscription, 1)).singleElement().satisfies(pulled -> {
                assertThat(pulled.getMessage().toBuilder().clearPublishTime().build())
                        .isEqualTo(sent.build());
                assertThat(Timestamps.toMillis(pulled.getMessage().getPublishTime()))
                        .isGreaterThanOrEqualTo(before);
                assertThat(pulled.getDeliveryAttempt())
                        .as("without a dead-letter policy")
                        .isZero();
            });
        }
    }

    @Test
    void shouldPullNoMoreThanAskedFor() {
        String subscription = subscribe();
        values(10).forEach(this::publish);

        int first = project.subscriptions.pull(subscription, 3).getReceivedMessagesCount();

        assertThat(first).isLessThanOrEqualTo(3);
        assertThat(project.take(subscription, 10 - first)).hasSize(10 - first);
    }

    @Test
    void shouldAcknowledgeNackAndShortenDeadlinesAtAnyNode() {
        String subscription = subscribe();
        publish(values(4));
        List<ReceivedMessage> pulled;
        try (PubSubProject atLeader = connect(cluster.leaderOf(client, project.id + ".orders", 0), project.id)) {
            pulled = atLeader.pull(subscription, 4);
        }

        acknowledge(subscription, pulled.subList(0, 1));
        acknowledge(subscription, pulled.subList(0, 1));
        setDeadline(subscription, pulled.subList(0, 2), 0);
        setDeadline(subscription, pulled.subList(2, 3), 1);

        assertThat(project.take(subscription, 2)).containsExactlyInAnyOrderElementsOf(texts(pulled.subList(1, 3)));
        assertDrained(subscription);
    }

    @Test
    void shouldDeliverAgainAfterTheDeadlineUnlessItWasExtended() throws Exception {
        record Held(String subscription, List<ReceivedMessage> expiring, Instant due) {}
        Held held = Race.win(Duration.ofSeconds(10), time -> {
            int seconds = (int) time.toSeconds();
            String subscription =
                    project.subscribe(topic, "for-" + seconds, settings -> settings.setAckDeadlineSeconds(seconds));
            publish(values(2));
            Instant due = Instant.now().plus(time);
            List<ReceivedMessage> pulled = project.pull(subscription, 2);
            setDeadline(subscription, pulled.subList(0, 1), 600);
            return new Held(subscription, pulled.subList(1, 2), due);
        });

        assertThat(texts(project.pull(held.subscription(), 1))).isEqualTo(texts(held.expiring()));
        assertThat(Instant.now()).isAfter(held.due());
    }

    /** Either limit allows three messages. */
    @ParameterizedTest
    @CsvSource({"3, 1000000", "1000, 25000"})
    void shouldLeaveToOthersWhatExceedsFlowControl(long messages, long bytes) {
        String subscription = subscribe();
        publish(Collections.nCopies(20, "x".repeat(10_000)));
        CompletableFuture<Void> working = new CompletableFuture<>();
        Set<String> received = ConcurrentHashMap.newKeySet();
        project.start(project.clients
                .subscriber(subscription, (message, reply) -> {
                    received.add(message.getMessageId());
                    working.thenRun(reply::ack);
                })
                .setFlowControlSettings(FlowControlSettings.newBuilder()
                        .setMaxOutstandingElementCount(messages)
                        .setMaxOutstandingRequestBytes(bytes)
                        .build()));
        try {
            awaitSize(received, 2);

            setDeadline(subscription, project.pull(subscription, 17), 0);
        } finally {
            working.complete(null);
        }

        awaitSize(received, 20);
    }

    @Test
    void shouldCarryTenMegabytes() {
        String subscription = subscribe();
        byte[] data = new byte[9_999_000];
        new Random(1).nextBytes(data);

        project.publish(topic, message("").setData(ByteString.copyFrom(data)));

        setDeadline(subscription, project.pull(subscription, 1), 0);
        List<PubsubMessage> received = project.listen(subscription, AckReplyConsumer::ack);
        awaitSize(received, 1);
        assertThat(Arrays.mismatch(received.get(0).getData().toByteArray(), data))
                .isNegative();
        assertCode(Code.INVALID_ARGUMENT, () -> publish("x".repeat(10_500_000)));
    }

    /** Google's instructions for its emulator create a channel that accepts responses of only 4 MiB. */
    @Test
    void shouldDeliverALargeBacklogThroughADefaultChannel() {
        String subscription = subscribe();
        publish(Collections.nCopies(40, "x".repeat(300_000)));
        Set<String> received = ConcurrentHashMap.newKeySet();

        project.start(new GoogleClients(cluster.channel(1)).subscriber(subscription, (message, reply) -> {
            received.add(message.getMessageId());
            reply.ack();
        }));

        awaitSize(received, 40);
    }

    @Test
    void shouldDeliverABurstToTwoSubscribers() {
        String subscription = subscribe();
        Map<String, String> textsById = new ConcurrentHashMap<>();
        for (int i = 0; i < 2; i++) {
            project.start(project.clients.subscriber(subscription, (message, reply) -> {
                textsById.put(message.getMessageId(), message.getData().toStringUtf8());
                reply.ack();
            }));
        }
        List<String> burst = values(20_000);

        List<String> ids = publish(burst);

        awaitSize(textsById.keySet(), burst.size());
        assertThat(ids.stream().map(textsById::get).toList()).isEqualTo(burst);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverOtherMessagesBetweenThoseThatAlwaysReturn(boolean isOrdered) {
        String subscription = subscribe(settings -> settings.setEnableMessageOrdering(isOrdered));
        project.publish(
                topic,
                values(6).stream()
                        .map(text -> message(text).setOrderingKey(text))
                        .toList());
        Set<String> seen = new HashSet<>();

        for (int pulls = 0; pulls < 20 && seen.size() < 6; pulls++) {
            List<ReceivedMessage> pulled =
                    project.subscriptions.pull(subscription, 2).getReceivedMessagesList();
            if (!pulled.isEmpty()) {
                seen.addAll(texts(pulled));
                setDeadline(subscription, pulled, 0);
            }
        }

        assertThat(seen).hasSize(6);
    }

    @Test
    void shouldCountALateAcknowledgement() {
        String subscription = subscribe();

        acknowledge(subscription, expiredMessage(subscription));

        assertDrained(subscription);
    }

    @Test
    void shouldRefuseALateAcknowledgementWithExactlyOnceDelivery() {
        String subscription = subscribe(settings -> settings.setEnableExactlyOnceDelivery(true));
        List<ReceivedMessage> expired = expiredMessage(subscription);

        assertCode(Code.INVALID_ARGUMENT, () -> acknowledge(subscription, expired));

        assertThat(project.take(subscription, 1)).isEqualTo(texts(expired));
    }

    private List<ReceivedMessage> expiredMessage(String subscription) {
        publish("slow");
        List<ReceivedMessage> pulled = project.pull(subscription, 1);
        setDeadline(subscription, pulled, 1);
        TopicPartition orders = TopicPartition.of(project.id + ".orders", 0);
        await(
                "the deadline",
                PATIENCE,
                () -> client.queueGroups()
                                .explain(orders, 0, project.id + ".billing")
                                .phase()
                        == RecordPhase.READY);
        return pulled;
    }
}
