package io.holdfast.chaos;

import static io.holdfast.chaos.PubSubProject.ackIds;
import static io.holdfast.chaos.PubSubProject.assertCode;
import static io.holdfast.chaos.PubSubProject.message;
import static io.holdfast.chaos.PubSubProject.texts;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.api.gax.rpc.InvalidArgumentException;
import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.cloud.pubsub.v1.AckResponse;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.common.util.concurrent.Futures;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.ReceivedMessage;
import io.grpc.Status.Code;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the settings of a subscription do, through a follower. */
@Tag("both-engines")
class PubSubPoliciesIT extends PubSubCluster {
    private static final String SOURCE = "CloudPubSubDeadLetterSource";

    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
    }

    @Test
    void shouldKeepTheOrderOfEachKey() {
        List<PubsubMessage> received =
                project.listen(subscribe(settings -> settings.setEnableMessageOrdering(true)), AckReplyConsumer::ack);
        List<String> keys = List.of("a", "b", "ü");

        project.publish(
                topic,
                values(30).stream()
                        .flatMap(text -> keys.stream().map(key -> message(text).setOrderingKey(key)))
                        .toList());

        await("all messages", PATIENCE, () -> Set.copyOf(received).size() == 90);
        for (String key : keys) {
            assertThat(received.stream()
                            .distinct()
                            .filter(one -> one.getOrderingKey().equals(key)))
                    .extracting(one -> one.getData().toStringUtf8())
                    .isEqualTo(values(30));
        }
    }

    @Test
    void shouldHoldBackOnlyTheKeyOfAnOutstandingMessage() {
        String subscription = subscribe(settings -> settings.setEnableMessageOrdering(true));
        project.publish(topic, message("first").setOrderingKey("a"));
        List<ReceivedMessage> first = project.pull(subscription, 1);
        project.publish(topic, message("second").setOrderingKey("a"));
        project.publish(topic, message("other").setOrderingKey("b"));
        publish(values(2));
        assertThat(texts(project.pull(subscription, 3))).containsExactlyInAnyOrder("other", "value-0", "value-1");

        setDeadline(subscription, first, 0);

        List<String> taken = new ArrayList<>();
        while (taken.size() < 2) {
            taken.addAll(project.take(subscription, 1));
        }
        assertThat(taken).containsExactly("first", "second");
    }

    @Test
    void shouldRepeatAcknowledgedMessagesOfAKeyAfterAnEarlierNack() {
        String subscription = subscribe(settings -> settings.setEnableMessageOrdering(true));
        List<ReceivedMessage> run = pullRun(subscription);

        project.subscriptions.acknowledge(subscription, ackIds(List.of(run.get(0), run.get(2))));
        setDeadline(subscription, run.subList(1, 2), 0);

        assertThat(project.take(subscription, 3)).isEqualTo(values(4).subList(1, 4));
    }

    @Test
    void shouldTakeANackForEachMessageOfAKeyWithExactlyOnce() {
        String subscription =
                subscribe(settings -> settings.setEnableMessageOrdering(true).setEnableExactlyOnceDelivery(true));

        setDeadline(subscription, pullRun(subscription), 0);

        assertThat(project.take(subscription, 4)).isEqualTo(values(4));
    }

    private List<ReceivedMessage> pullRun(String subscription) {
        project.publish(
                topic,
                values(4).stream()
                        .map(text -> message(text).setOrderingKey("a"))
                        .toList());
        return project.pull(subscription, 4);
    }

    @Test
    void shouldConfirmAcknowledgementsWithExactlyOnce() {
        String subscription = subscribe(settings -> settings.setEnableExactlyOnceDelivery(true));
        List<Future<AckResponse>> responses = new CopyOnWriteArrayList<>();
        project.start(project.clients.subscriberWithAckResponse(
                subscription, (message, reply) -> responses.add(reply.ack())));

        publish(values(100));

        awaitSize(responses, 100);
        assertThat(responses.stream().map(Futures::getUnchecked)).hasSize(100).containsOnly(AckResponse.SUCCESSFUL);
    }

    @Test
    void shouldAcceptOnlyTheLatestAckIdWithExactlyOnce() {
        String subscription = subscribe(settings -> settings.setEnableExactlyOnceDelivery(true));
        publish("a");
        List<ReceivedMessage> expired = project.pull(subscription, 1);
        setDeadline(subscription, expired, 1);
        List<ReceivedMessage> latest = project.pull(subscription, 1);

        assertCode(Code.INVALID_ARGUMENT, () -> setDeadline(subscription, expired, 60));
        assertThatThrownBy(() -> acknowledge(subscription, expired))
                .isInstanceOfSatisfying(
                        InvalidArgumentException.class,
                        failure -> assertThat(failure.getMetadata())
                                .isEqualTo(Map.of(expired.get(0).getAckId(), "PERMANENT_FAILURE_INVALID_ACK_ID")));

        acknowledge(subscription, latest);
        assertCode(Code.INVALID_ARGUMENT, () -> setDeadline(subscription, expired, 60));
        assertDrained(subscription);
    }

    @Test
    void shouldRetryWithoutALimit() {
        String subscription = subscribe();
        publish("a");

        for (int i = 0; i < 20; i++) {
            setDeadline(subscription, project.pull(subscription, 1), 0);
        }

        assertThat(project.take(subscription, 1)).containsExactly("a");
    }

    /** Google promises only an approximate backoff. That of Holdfast varies by 20 %. */
    @Test
    void shouldWaitLongerAfterEachNack() {
        String subscription =
                subscribe(settings -> settings.getRetryPolicyBuilder().setMinimumBackoff(Durations.fromSeconds(1)));
        publish("a");
        List<ReceivedMessage> pulled = project.pull(subscription, 1);

        for (int leastMs : List.of(750, 1500)) {
            Instant due = Instant.now().plusMillis(leastMs);
            setDeadline(subscription, pulled, 0);
            pulled = project.pull(subscription, 1);
            assertThat(Instant.now()).isAfter(due);
        }
    }

    @Test
    void shouldWaitAfterAnExpiredDeadlineToo() {
        String subscription =
                subscribe(settings -> settings.getRetryPolicyBuilder().setMinimumBackoff(Durations.fromSeconds(2)));
        publish("a");
        Instant due = Instant.now().plusMillis(2500);

        setDeadline(subscription, project.pull(subscription, 1), 1);

        project.pull(subscription, 1);
        assertThat(Instant.now()).isAfter(due);
    }

    @Test
    void shouldForwardADeadLetter() throws Exception {
        String deadTopic = project.createTopic("dead");
        String dead = project.subscribe(deadTopic, "repair", settings -> {});
        String subscription = subscribe(settings -> settings.getDeadLetterPolicyBuilder()
                .setDeadLetterTopic(deadTopic)
                .setMaxDeliveryAttempts(6));
        project.publish(topic, message("poison").putAttributes("kind", "order"));

        List<PubsubMessage> received = project.listen(subscription, AckReplyConsumer::nack);

        PubsubMessage letter = project.pull(dead, 1).get(0).getMessage();
        assertThat(received).extracting(Subscriber::getDeliveryAttempt).containsExactly(1, 2, 3, 4, 5, 6);
        assertThat(letter.getData().toStringUtf8()).isEqualTo("poison");
        assertThat(letter.getAttributesMap())
                .hasSize(5)
                .containsEntry("kind", "order")
                .containsEntry(SOURCE + "DeliveryCount", "6")
                .containsEntry(SOURCE + "Subscription", "billing")
                .containsEntry(SOURCE + "SubscriptionProject", project.id);
        assertThat(Timestamps.parse(letter.getAttributesOrThrow(SOURCE + "TopicPublishTime")))
                .isEqualTo(received.get(0).getPublishTime());
    }

    @Test
    void shouldKeepAMessageUntilItsDeadLetterTopicExistsAgain() {
        String deadTopic = project.createTopic("dead");
        project.subscribe(deadTopic, "keeps-the-old-topic", settings -> {});
        String subscription =
                subscribe(settings -> settings.getDeadLetterPolicyBuilder().setDeadLetterTopic(deadTopic));
        project.topics.deleteTopic(deadTopic);
        publish("poison");
        for (int attempt = 0; attempt < 6; attempt++) {
            setDeadline(subscription, project.pull(subscription, 1), 0);
        }

        String dead = project.subscribe(project.createTopic("dead"), "repair", settings -> {});
        project.listen(subscription, AckReplyConsumer::nack);

        assertThat(project.take(dead, 1)).containsExactly("poison");
        assertThat(project.subscriptions
                        .getSubscription(subscription)
                        .getDeadLetterPolicy()
                        .getDeadLetterTopic())
                .isEqualTo(deadTopic);
    }

    @Test
    void shouldFilterByAttributes() {
        Map<String, List<String>> byFilter = Map.of(
                "attributes:region", List.of("eu", "eu-west", "us"),
                "NOT attributes:region", List.of("none"),
                "attributes.region != \"eu\"", List.of("eu-west", "us", "none"),
                "attributes.region = \"eu\" OR attributes.region = \"us\"", List.of("eu", "us"),
                "hasPrefix(attributes.region, \"eu\") AND -attributes.region = \"eu\"", List.of("eu-west"));
        Map<String, List<String>> bySubscription = new HashMap<>();
        byFilter.forEach((filter, matches) -> bySubscription.put(
                project.subscribe(topic, "filter-" + bySubscription.size(), settings -> settings.setFilter(filter)),
                matches));

        publish("none");
        List.of("eu", "eu-west", "us")
                .forEach(region -> project.publish(topic, message(region).putAttributes("region", region)));

        bySubscription.forEach((subscription, matches) ->
                assertThat(project.take(subscription, matches.size())).containsExactlyInAnyOrderElementsOf(matches));
    }
}
