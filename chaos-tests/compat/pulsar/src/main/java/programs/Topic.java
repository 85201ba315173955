package programs;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.*;

/** The topic of one case, and the steps that cases share. */
record Topic(PulsarClient client, String name) {
    Topic sibling(String suffix) {
        return new Topic(client, name + suffix);
    }

    ProducerBuilder<String> producer() {
        return client.newProducer(Schema.STRING).topic(name);
    }

    /** Its batches end only with a flush. */
    ProducerBuilder<String> batcher() {
        return producer().batchingMaxPublishDelay(1, HOURS);
    }

    ConsumerBuilder<String> consumer(SubscriptionType type) {
        return client.newConsumer(Schema.STRING)
                .topic(name)
                .subscriptionName("s")
                .subscriptionType(type);
    }

    ReaderBuilder<String> reader(MessageId start) {
        return client.newReader(Schema.STRING).topic(name).startMessageId(start);
    }

    /** Sends each value alone, with itself as the key. */
    List<MessageId> send(String... values) throws IOException {
        List<MessageId> ids = new ArrayList<>();
        try (Producer<String> producer = producer().create()) {
            for (String value : values) {
                ids.add(producer.newMessage().key(value).value(value).send());
            }
        }
        return ids;
    }

    static List<MessageId> sendBatch(ProducerBuilder<String> batcher, String... values) throws IOException {
        try (Producer<String> producer = batcher.create()) {
            var ids = Stream.of(values).map(producer::sendAsync).toList();
            producer.flush();
            return ids.stream().map(CompletableFuture::join).toList();
        }
    }

    /** Returns the status of a call of the admin API. */
    int admin(String method, String path, String json) throws IOException {
        var call = (HttpURLConnection)
                URI.create(System.getenv("ADMIN_URL") + "/admin/v2/persistent/public/default/" + name + path)
                        .toURL()
                        .openConnection();
        call.setRequestMethod(method);
        call.setRequestProperty("Accept", "application/json");
        if (!json.isEmpty()) {
            call.setRequestProperty("Content-Type", "application/json");
            call.setDoOutput(true);
            call.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
        }
        return call.getResponseCode();
    }

    void deduplicate() throws Exception {
        admin("POST", "/deduplicationEnabled", "true");
        SECONDS.sleep(5); // Pulsar applies a policy after it has answered
    }

    static <T> Message<T> next(Consumer<T> consumer) throws IOException {
        return Objects.requireNonNull(consumer.receive(30, SECONDS), "no message");
    }

    /** Acknowledges the expected number of messages, and any that follow soon. */
    static List<String> drain(Consumer<String> consumer, int expected) throws IOException {
        List<String> values = new ArrayList<>();
        for (Message<String> message;
                (message = consumer.receive(values.size() < expected ? 30 : 2, SECONDS)) != null; ) {
            values.add(message.getValue());
            consumer.acknowledge(message);
        }
        return values;
    }

    static List<String> drain(Reader<String> reader) throws IOException {
        List<String> values = new ArrayList<>();
        while (reader.hasMessageAvailable()) {
            values.add(Objects.requireNonNull(reader.readNext(30, SECONDS), "no message after " + values)
                    .getValue());
        }
        return values;
    }

    static List<String> sorted(List<String> values) {
        return values.stream().sorted().toList();
    }

    static String refusal(Callable<?> call) throws Exception {
        try {
            call.call();
            return "accepted";
        } catch (PulsarClientException e) {
            return e.getClass().getSimpleName();
        }
    }
}
