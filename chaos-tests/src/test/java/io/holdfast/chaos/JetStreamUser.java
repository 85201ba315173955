package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls JetStream's API for one stream, whose subjects begin with its name. JSON may have single quotes and bare names. */
record JetStreamUser(Connection connection, String stream) {
    private static final JsonMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(1000)
                            .build())
                    .streamWriteConstraints(StreamWriteConstraints.builder()
                            .maxNestingDepth(1000)
                            .build())
                    .build())
            .enable(
                    JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES,
                    JsonReadFeature.ALLOW_SINGLE_QUOTES,
                    JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();
    static final JetStreamOptions PATIENT =
            JetStreamOptions.builder().requestTimeout(PATIENCE).build();

    /** In both arguments, @ stands for the stream. */
    JsonNode ask(String call, String fields) {
        try {
            byte[] body = JSON.writeValueAsBytes(JSON.readTree("{" + fields.replace("@", stream) + "}"));
            return JSON.readTree(connection
                    .request("$JS.API." + call.replace("@", stream), fields.isEmpty() ? null : body, PATIENCE)
                    .getData());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    JsonNode call(String call, String fields) {
        JsonNode answer = ask(call, fields);
        assertThat(answer.has("error")).as("%s: %s", call, answer).isFalse();
        return answer;
    }

    JetStreamUser create(String fields) {
        call("STREAM.CREATE.@", "name:'@',subjects:['@.>']," + fields);
        return this;
    }

    void consumer(String name, String fields) {
        call(
                "CONSUMER.DURABLE.CREATE.@." + name,
                "stream_name:'@',config:{durable_name:'" + name + "',ack_policy:'explicit'," + fields + "}");
    }

    /** Each letter is the last token and the payload of a message. */
    void publish(String letters) throws IOException {
        JetStream client = connection.jetStream(PATIENT);
        letters.chars()
                .mapToObj(Character::toString)
                .map(letter -> client.publishAsync(stream + "." + letter, letter.getBytes(UTF_8)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Waits for so many messages. */
    List<Message> fetch(String consumer, int count) throws InterruptedException {
        Subscription inbox = pull(consumer, Integer.toString(count));
        List<Message> messages = new ArrayList<>();
        while (messages.size() < count) {
            messages.add(NatsClients.next(inbox));
        }
        inbox.unsubscribe();
        return messages;
    }

    Subscription pull(String consumer, String request) {
        Subscription inbox = connection.subscribe(connection.createInbox());
        connection.publish(
                "$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer,
                inbox.getSubject(),
                request.replace('\'', '"').getBytes(UTF_8));
        return inbox;
    }

    /** Acknowledges so many messages, and returns their sequences. */
    List<Long> work(String consumer, int count) throws Exception {
        List<Message> messages = fetch(consumer, count);
        for (Message message : messages) {
            message.ackSync(PATIENCE);
        }
        return messages.stream()
                .map(message -> message.metaData().streamSequence())
                .toList();
    }

    long info(String consumer, String field) {
        return call("CONSUMER.INFO.@." + consumer, "").requiredAt("/" + field).asLong();
    }

    long messages() {
        return call("STREAM.INFO.@", "").requiredAt("/state/messages").asLong();
    }

    KeyValue bucket() throws IOException {
        return connection.keyValue(stream, KeyValueOptions.builder(PATIENT).build());
    }

    KeyValue createBucket(UnaryOperator<KeyValueConfiguration.Builder> settings) throws Exception {
        connection
                .keyValueManagement(KeyValueOptions.builder(PATIENT).build())
                .create(settings.apply(KeyValueConfiguration.builder().name(stream))
                        .build());
        return bucket();
    }
}
