package io.holdfast.chaos;

import static io.holdfast.chaos.PubSubProject.assertCode;
import static io.holdfast.chaos.PubSubProject.message;
import static io.holdfast.chaos.PubSubProject.texts;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.ReceivedMessage;
import com.google.pubsub.v1.Topic;
import io.grpc.Status.Code;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Topics and subscriptions as Google's client, the REST form, the command line and Kafka's clients see them. */
class PubSubResourcesIT extends PubSubCluster {
    @BeforeAll
    static void start() throws IOException {
        shareForKafka(1, List.of());
    }

    @Test
    void shouldKeepProjectsApart() {
        String subscription = subscribe();
        try (PubSubProject other = connect(1, "other")) {
            other.publish(other.createTopic("orders"), message("foreign"));
            String across = other.subscribe(topic, "billing", settings -> {});

            assertDrained(subscription);

            assertThat(other.take(across, 1)).containsExactly("last");
            assertThat(project.topics.listTopicSubscriptions(topic).iterateAll())
                    .containsExactlyInAnyOrder(subscription, across);
        }
        assertThat(project.topics.listTopics("projects/" + project.id).iterateAll())
                .extracting(Topic::getName)
                .containsExactly(topic);
        assertThat(project.subscriptions
                        .listSubscriptions("projects/" + project.id)
                        .iterateAll())
                .containsExactly(project.subscriptions.getSubscription(subscription));
    }

    @Test
    void shouldTreatATopicOrSubscriptionWithAnOldNameAsNew() {
        String subscription = subscribe();
        publish("old");
        project.topics.deleteTopic(topic);
        assertCode(Code.NOT_FOUND, () -> publish("refused"));

        project.topics.createTopic(topic);
        publish("without a subscription");
        assertThat(texts(project.pull(subscription, 1))).containsExactly("old");
        project.subscriptions.deleteSubscription(subscription);

        assertDrained(subscribe());
    }

    @Test
    void shouldPublishPullAndAcknowledgeInTheRestForm() {
        String subscription = subscribe();

        JsonNode ids =
                post(200, topic + ":publish", "{'messages': [{'data': '/wA=', 'attributes': {'kind': 'order'}}]}");
        JsonNode pulled =
                post(200, subscription + ":pull", "{'maxMessages': 5}").at("/receivedMessages/0");

        assertThat(Stream.of("data", "attributes/kind", "messageId"))
                .map(field -> pulled.at("/message/" + field).stringValue(null))
                .containsExactly("/wA=", "order", ids.at("/messageIds/0").asString());
        String ackIds = "'ackIds': [" + pulled.get("ackId") + "]";
        assertThat(post(200, subscription + ":acknowledge", "{" + ackIds + "}")).isEmpty();
        post(200, subscription + ":modifyAckDeadline", "{" + ackIds + ", 'ackDeadlineSeconds': 0}");
        assertThat(post(200, subscription + ":pull", "{'maxMessages': 5, 'returnImmediately': true}"))
                .isEmpty();
        assertThat(post(400, topic + ":publish", "{'messages': [{}]}")
                        .at("/error/status")
                        .asString())
                .isEqualTo("INVALID_ARGUMENT");
    }

    private static JsonNode post(int status, String path, String singleQuotedJson) {
        HttpCaller.Answer answer = new HttpCaller(cluster).post(1, "/v1/" + path, singleQuotedJson.replace('\'', '"'));
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(status);
        return answer.json();
    }

    @Test
    void shouldShareRecordsWithKafkasClients() throws Exception {
        String subscription = subscribe();
        produce();

        PubsubMessage pulled = project.pull(subscription, 1).get(0).getMessage();
        PubsubMessage.Builder content = pulled.toBuilder().clearMessageId().clearPublishTime();
        assertThat(content.build())
                .isEqualTo(message("from Kafka")
                        .setOrderingKey("key")
                        .putAttributes("kind", "order")
                        .build());
        project.publish(topic, content.setData(ByteString.copyFromUtf8("from Pub/Sub")));

        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                consumer(Map.of("group.id", "audit", "auto.offset.reset", "earliest"))) {
            consumer.subscribe(List.of(project.id + ".orders"));
            await("both records", PATIENCE, () -> {
                consumer.poll(POLL).forEach(records::add);
                return records.size() >= 2;
            });
        }
        assertThat(records).extracting(ConsumerRecord::value).containsExactlyInAnyOrder("from Kafka", "from Pub/Sub");
        assertThat(records).extracting(ConsumerRecord::key).containsOnly("key");
        assertThat(records.get(1).headers()).isEqualTo(records.get(0).headers());
    }

    @Test
    void shouldShowASubscriptionOnTheCommandLine() throws Exception {
        String subscription = subscribe();
        String ownTopic = project.id + ".orders";
        String group = project.id + ".billing";
        produce();

        assertThat(run("queue", "list", ownTopic)).contains(group);
        assertThat(run("queue", "peek", ownTopic, group)).contains("from Kafka");
        List<ReceivedMessage> pulled = project.pull(subscription, 1);
        assertThat(run("explain", ownTopic + "/0@0")).contains(group, "leased");
        acknowledge(subscription, pulled);
        assertThat(run("explain", ownTopic + "/0@0")).contains(group, "settled");
    }

    private void produce() throws Exception {
        ProducerRecord<String, String> record = new ProducerRecord<>(project.id + ".orders", 0, "key", "from Kafka");
        record.headers().add("kind", "order".getBytes(UTF_8));
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            producer.send(record).get();
        }
    }

    private static String run(String... arguments) {
        return CommandLineRun.run(0, ObjectArrays.concat(arguments, "-a=" + cluster.address(1)));
    }
}
