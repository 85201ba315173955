package histories;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.*;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.pulsar.client.api.*;

/** The client of one history. It keeps its connections and producers through restarts. One thread. */
final class Server {
    static final int PATIENCE_SECONDS = 30;

    private final PulsarClient client;
    private final Map<String, Producer<String>> producers = new HashMap<>();
    private int markers;

    Server() throws PulsarClientException {
        client = PulsarClient.builder()
                .serviceUrl("pulsar://127.0.0.1:6650")
                .maxBackoffInterval(2, SECONDS)
                .statsInterval(0, SECONDS)
                .build();
    }

    /** Its close waits for its acknowledgements. */
    ConsumerBuilder<String> consumer(String subscription, SubscriptionType type) {
        return client.newConsumer(Schema.STRING)
                .subscriptionName(subscription)
                .subscriptionType(type)
                .acknowledgmentGroupTime(0, SECONDS)
                .isAckReceiptEnabled(true);
    }

    ReaderBuilder<String> reader(String partition) {
        return client.newReader(Schema.STRING).topic(partition);
    }

    ProducerBuilder<String> newProducer(String partition) {
        return client.newProducer(Schema.STRING).topic(partition);
    }

    /** Its batches end only with a flush. */
    Producer<String> producer(String partition) throws PulsarClientException {
        if (!producers.containsKey(partition)) {
            producers.put(
                    partition,
                    newProducer(partition)
                            .producerName("till")
                            .compressionType(CompressionType.ZSTD)
                            .batchingMaxPublishDelay(1, HOURS)
                            .create());
        }
        return producers.get(partition);
    }

    void closeProducer(String partition) throws PulsarClientException {
        Producer<String> producer = producers.remove(partition);
        if (producer != null) {
            producer.close();
        }
    }

    /** Sends one batch. Each value is also the key. */
    List<MessageId> send(String partition, List<String> values) throws PulsarClientException {
        Producer<String> producer = producer(partition);
        var sent = values.stream()
                .map(value -> producer.newMessage().key(value).value(value).sendAsync())
                .toList();
        producer.flush();
        return sent.stream().map(CompletableFuture::join).toList();
    }

    /** Sends a new marker, and returns it. */
    String mark(String partition) throws PulsarClientException {
        String marker = "m" + markers++;
        send(partition, List.of(marker));
        return marker;
    }

    /** Sends a marker to each partition, and receives until all have come and nothing follows. So a loss needs no timeout to show. */
    List<Message<String>> drain(Consumer<String> consumer, List<String> partitions) throws PulsarClientException {
        Set<String> awaited = new HashSet<>();
        for (String partition : partitions) {
            awaited.add(mark(partition));
        }
        List<Message<String>> messages = new ArrayList<>();
        for (Message<String> message;
                (message = consumer.receive(awaited.isEmpty() ? 500 : 1_000 * PATIENCE_SECONDS, MILLISECONDS))
                        != null; ) {
            messages.add(message);
            awaited.remove(message.getValue());
        }
        return messages;
    }

    /** Returns the status of a call of the admin API about a topic. */
    int admin(String method, String path, String json) throws IOException {
        HttpURLConnection call = call("/" + path);
        call.setRequestMethod(method);
        if (!json.isEmpty()) {
            call.setRequestProperty("Content-Type", "application/json");
            call.setDoOutput(true);
            call.getOutputStream().write(json.getBytes(UTF_8));
        }
        return call.getResponseCode();
    }

    /** The topics and partitions of the namespace whose names match. */
    List<String> list(String pattern) throws IOException {
        String json = new String(call("").getInputStream().readAllBytes(), UTF_8);
        return Pattern.compile("(?<=/default/)(" + pattern + ")(-partition-\\d+)?(?=\")")
                .matcher(json.replace(",", "\n"))
                .results()
                .map(MatchResult::group)
                .sorted()
                .toList();
    }

    private static HttpURLConnection call(String path) throws IOException {
        var call = (HttpURLConnection)
                URI.create(System.getenv("ADMIN_URL") + "/admin/v2/persistent/public/default" + path)
                        .toURL()
                        .openConnection();
        call.setRequestProperty("Accept", "application/json");
        call.setRequestProperty("Connection", "close");
        call.setReadTimeout(2_000 * PATIENCE_SECONDS);
        return call;
    }
}
