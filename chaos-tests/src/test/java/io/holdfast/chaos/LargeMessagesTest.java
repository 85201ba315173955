package io.holdfast.chaos;

import static io.holdfast.chaos.LargeTopic.DATA;
import static io.holdfast.chaos.PubSubAdminTest.assertCode;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.DeadLetterPolicy;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import io.grpc.Status.Code;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.testing.HoldfastExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The largest messages and requests of Google Pub/Sub on one node with the default settings, through each way in and out. */
@Tag("ci")
class LargeMessagesTest {
    @RegisterExtension
    static final HoldfastExtension NODE = new HoldfastExtension();

    @Test
    void shouldTakeARequestWithTheMostMessagesAttributesAndBytes() {
        LargeTopic topic = topic("many").create();
        PubsubMessage.Builder message = PubsubMessage.newBuilder().setData(DATA.substring(0, 9500));
        IntStream.range(0, 100).forEach(i -> message.putAttributes("a" + i, ""));

        List<String> ids = topic.publish(Collections.nCopies(1000, message.build()));

        List<String> pulled = new ArrayList<>();
        while (pulled.size() < ids.size()) {
            topic.pull().forEach(one -> pulled.add(one.getMessage().getMessageId()));
        }
        assertThat(pulled).hasSize(1000).isEqualTo(ids);
    }

    @Test
    void shouldKeepTheOtherLimits() {
        NODE.client().topics().create("ordinary", 1, 1);
        LargeTopic topic = topic("limited").create();

        assertCode(Code.INVALID_ARGUMENT, () -> topic("ordinary").publish(DATA));
        assertCode(Code.INVALID_ARGUMENT, () -> topic.publish(DATA.concat(DATA.substring(0, 100))));
        try (Producer producer = NODE.client().newProducer()) {
            ProducerRecord record = ProducerRecord.of("limited", null, DATA.toByteArray());
            assertThat(producer.send(record.withDeliverAt(Instant.now().plusSeconds(600))))
                    .succeedsWithin(PATIENCE);
            assertThat(producer.send(record)).succeedsWithin(PATIENCE);
        }
        assertThat(topic.pullsData()).isTrue();
    }

    @Test
    void shouldKeepTheContentOfADeadLetter() {
        LargeTopic dead = topic("dead").create();
        LargeTopic topic = topic("failing")
                .create(Subscription.newBuilder()
                        .setDeadLetterPolicy(DeadLetterPolicy.newBuilder().setDeadLetterTopic(dead.name())));
        topic.publish(DATA);

        IntStream.range(0, 5).forEach(attempt -> topic.giveBack(topic.pull().get(0)));

        assertThat(dead.pullsData()).isTrue();
    }

    @Test
    void shouldPublishAndPullInTheRestForm() throws Exception {
        LargeTopic topic = topic("rest").create();
        String data = Base64.getEncoder().encodeToString(DATA.toByteArray());

        assertThat(post(topic.name() + ":publish", "{\"messages\": [{\"data\": \"" + data + "\"}]}"))
                .contains("messageIds");

        assertThat(post(topic.subscription() + ":pull", "{\"maxMessages\": 1}").contains(data))
                .isTrue();
    }

    @Test
    void shouldServeOtherReaders() throws Exception {
        String text = "x".repeat(DATA.size());
        topic("read").create().publish(ByteString.copyFromUtf8(text));

        assertThat(holdfast("consume", "read", "--from", "earliest", "-n", "1").contains(text))
                .isTrue();
        assertThat(holdfast("consume", "read", "--queue", "read", "-n", "1").contains(text))
                .isTrue();
        assertThat(send(request("topics/read/partitions/0/records?start.offset=0"))
                        .length())
                .isGreaterThan(text.length());
        try (KafkaConsumer<byte[], byte[]> kafka = new KafkaConsumer<>(
                Map.of("bootstrap.servers", NODE.kafkaAddress(), "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            kafka.assign(List.of(new TopicPartition("read", 0)));
            assertThat(kafka.poll(PATIENCE))
                    .extracting(record -> record.value().length)
                    .containsExactly(text.length());
        }
    }

    @Test
    void shouldRestoreABackup(@TempDir Path folder) {
        LargeTopic topic = topic("saved").create();
        topic.publish(DATA);
        holdfast("backup", "create", folder.toString());
        NODE.client().topics().delete("saved");

        holdfast("backup", "restore", folder.toString(), "--topic", "saved");

        assertThat(topic.pullsData()).isTrue();
        topic.publish(DATA);
    }

    private static LargeTopic topic(String id) {
        return new LargeTopic(NODE.channel(), id);
    }

    private static String holdfast(String... words) {
        return CommandLineRun.run(
                0,
                Stream.concat(Stream.of(words), Stream.of("-a", NODE.address())).toArray(String[]::new));
    }

    private static String post(String path, String body) throws Exception {
        return send(request(path).POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(NODE.httpUrl() + "/v1/" + path));
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response =
                HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
        return response.body();
    }
}
