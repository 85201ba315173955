package io.holdfast.chaos.workload;

import io.holdfast.chaos.check.KeyOrderChecker;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageListener;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionType;

/**
 * Pulsar's Java client on a topic with deduplication. Named producers have many messages in flight, with and without batches, and repeat
 * them without a timeout. Key_Shared and Failover consumers and a reader must keep the order of each key. Shared consumers refuse some
 * messages once. For {@link KeyOrderChecker}. The cluster must not be secured, and must not go back to an earlier state.
 */
public final class PulsarWorkload extends Workload {
    private static final String TOPIC = "pulsar";
    private static final String READER = "reader";
    private static final int PARTITIONS = 3;
    private static final int CLIENTS = 2;
    private static final int KEYS = 8;
    private static final int IN_FLIGHT_MAX = 12;
    private static final int REFUSED_EVERY = 20;
    private static final int WORK_MS = 2;
    private static final int PAUSE_MS = 50;

    /** The client needs up to a minute to notice a silent node, and pauses for up to a minute between its attempts. */
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final List<PulsarClient> clients = new ArrayList<>();
    private final List<Producer<byte[]>> producers = new ArrayList<>();
    private final Map<String, Set<Long>> received = new ConcurrentHashMap<>();
    private final Set<Long> refused = ConcurrentHashMap.newKeySet();
    private final Set<String> sendFailures = ConcurrentHashMap.newKeySet();

    private PulsarWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super(TOPIC, environment, folder, beganNanos, seed);
    }

    public static Workload create(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        return new PulsarWorkload(environment, folder, beganNanos, seed);
    }

    @Override
    public void prepare() {
        createTopic(TOPIC, TopicConfig.builder().partitions(PARTITIONS).deduplicate(true));
        String url = environment().nodes().stream()
                .map(environment()::pulsarAddress)
                .collect(Collectors.joining(",", "pulsar://", ""));
        try {
            for (int i = 0; i < CLIENTS; i++) {
                PulsarClient pulsar = PulsarClient.builder().serviceUrl(url).build();
                clients.add(pulsar);
                subscribe(pulsar, SubscriptionType.Key_Shared, this::consumeInOrder);
                subscribe(pulsar, SubscriptionType.Failover, this::consumeInOrder);
                subscribe(pulsar, SubscriptionType.Shared, this::work);
                producers.add(pulsar.newProducer()
                        .topic(TOPIC)
                        .producerName("producer-" + i)
                        .sendTimeout(0, TimeUnit.SECONDS)
                        .enableBatching(i % 2 == 0)
                        .create());
            }
            observe(KeyOrderChecker.CONSUME, READER, List.of());
            clients.get(0)
                    .newReader()
                    .topic(TOPIC)
                    .startMessageId(MessageId.earliest)
                    .readerListener((reader, message) ->
                            observe(KeyOrderChecker.CONSUME, READER, List.of(number(message.getData()))))
                    .create();
        } catch (PulsarClientException e) {
            throw new UncheckedIOException("cannot start Pulsar's clients", e);
        }
    }

    private void subscribe(PulsarClient pulsar, SubscriptionType type, MessageListener<byte[]> listener)
            throws PulsarClientException {
        observe(KeyOrderChecker.WORK, type.name(), List.of());
        pulsar.newConsumer()
                .topic(TOPIC)
                .subscriptionName(type.name())
                .subscriptionType(type)
                .negativeAckRedeliveryDelay(1, TimeUnit.SECONDS)
                .messageListener(listener)
                .subscribe();
    }

    /** The pause lets another consumer overtake this one, if it wrongly gets the same key. */
    private void consumeInOrder(Consumer<byte[]> consumer, Message<byte[]> message) {
        pause(WORK_MS);
        finish(KeyOrderChecker.CONSUME, consumer, message);
    }

    private void work(Consumer<byte[]> consumer, Message<byte[]> message) {
        long value = number(message.getData());
        if (value % REFUSED_EVERY == 0 && refused.add(value)) {
            consumer.negativeAcknowledge(message);
        } else {
            finish(KeyOrderChecker.WORK, consumer, message);
        }
    }

    private void finish(String operation, Consumer<byte[]> consumer, Message<byte[]> message) {
        observe(operation, consumer.getSubscription(), List.of(number(message.getData())));
        var unused = consumer.acknowledgeAsync(message); // after a failure, the message comes again
    }

    private void observe(String operation, String receiver, List<Long> values) {
        history().observe(operation, List.of(receiver, values));
        received.computeIfAbsent(receiver, name -> ConcurrentHashMap.newKeySet())
                .addAll(values);
    }

    @Override
    public void start() {
        for (Producer<byte[]> producer : producers) {
            startClient(producer.getProducerName(), random -> {
                List<CompletableFuture<?>> sends = new ArrayList<>();
                for (long value : nextValues(1 + random.nextInt(IN_FLIGHT_MAX))) {
                    sends.add(send(producer, value, random));
                }
                sends.forEach(CompletableFuture::join);
                pause(random.nextInt(PAUSE_MS));
            });
        }
    }

    private CompletableFuture<?> send(Producer<byte[]> producer, long value, Random random) {
        String key = producer.getProducerName() + "-" + random.nextInt(KEYS);
        long process = history().newProcess();
        long began = System.nanoTime();
        history().invoke(process, KeyOrderChecker.PRODUCE, List.of(key, value));
        return producer.newMessage()
                .key(key)
                .value(value(value, 0, random))
                .sendAsync()
                .handle((id, failure) -> {
                    if (failure == null) {
                        history().complete(process, Type.OK, KeyOrderChecker.PRODUCE, List.of(key, value));
                        succeeded(began);
                    } else {
                        history()
                                .complete(
                                        process,
                                        Type.INFO,
                                        KeyOrderChecker.PRODUCE,
                                        List.of(key, value),
                                        error(failure));
                        sendFailures.add(failure.toString());
                    }
                    return value;
                });
    }

    @Override
    public void readAll() {
        List<Long> stored = new ArrayList<>();
        try (Reader reader = client().newReader(ReaderSettings.of(TOPIC))) {
            reader.forEach(record -> stored.add(number(record.value())));
        }
        repeatUntil(
                () -> received.values().stream().allMatch(got -> got.containsAll(stored)),
                PATIENCE,
                () -> pause(PAUSE_MS));
        history().observe(KeyOrderChecker.STORED, List.of("final", stored));
        if (!sendFailures.isEmpty()) {
            throw new IllegalStateException("a send without a timeout has failed: "
                    + sendFailures.iterator().next());
        }
    }

    @Override
    public void close() throws IOException {
        for (PulsarClient pulsar : clients) {
            pulsar.shutdown();
        }
        super.close();
    }
}
