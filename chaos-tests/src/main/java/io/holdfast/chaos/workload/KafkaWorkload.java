package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * A log that Kafka's Java clients write and read: idempotent producers with several records in flight, and a consumer for each partition. Its history
 * has the same operations as that of {@link LogWorkload}.
 */
public final class KafkaWorkload extends Workload {
    private static final int PARTITIONS = 2;
    private static final int SENDERS = 2;
    private static final int IN_FLIGHT_MAX = 5;
    private static final int LARGE_ONE_IN = 8;
    private static final long PAUSE_MS = 25;
    private static final long REFUSED_MS = 200;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration CLOSE = Duration.ofSeconds(1);

    /** Null: the clients have the certificate of an administrator, or need none. */
    private final @Nullable KafkaUser user;

    private final Map<String, Object> connection;

    public KafkaWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        this("kafka", false, environment, folder, beganNanos, seed);
    }

    private KafkaWorkload(String name, boolean isUser, Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        super(name, environment, folder, beganNanos, seed);
        user = isUser ? new KafkaUser(client().security(), history(), name) : null;
        connection = connection(environment, user);
    }

    /** The same for a user whose permissions and password change. The cluster must be secured. */
    public static Workload withPassword(Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        return new KafkaWorkload("kafka-user", true, environment, folder, beganNanos, seed);
    }

    /** The settings of {@link #access}, and short waits after a failure. */
    static Map<String, Object> connection(Environment environment, @Nullable KafkaUser user) throws IOException {
        Map<String, Object> settings = access(environment, user);
        settings.put("request.timeout.ms", 5_000);
        settings.put("reconnect.backoff.max.ms", 500);
        settings.put("retry.backoff.max.ms", 500);
        return settings;
    }

    /** Only the addresses and the credentials. */
    static Map<String, Object> access(Environment environment, @Nullable KafkaUser user) throws IOException {
        Map<String, Object> settings = new HashMap<>();
        settings.put(
                "bootstrap.servers",
                environment.nodes().stream().map(environment::kafkaAddress).collect(Collectors.joining(",")));
        Path certificates = environment.clients().certificates();
        if (certificates != null) {
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.certificates", Files.readString(certificates.resolve("ca.crt")));
        }
        if (user != null) {
            settings.putAll(user.login());
        } else if (certificates != null) {
            settings.put("security.protocol", "SSL");
            settings.put("ssl.keystore.type", "PEM");
            settings.put("ssl.keystore.certificate.chain", Files.readString(certificates.resolve("client.crt")));
            settings.put("ssl.keystore.key", Files.readString(certificates.resolve("client.key")));
        }
        return settings;
    }

    private Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(connection);
        all.putAll(more);
        return all;
    }

    @Override
    public void prepare() {
        createTopic(topic(), PARTITIONS);
        if (user != null) {
            user.create();
        }
    }

    @Override
    public void start() {
        for (int s = 0; s < SENDERS; s++) {
            startClient("sender-" + s, new Sender());
        }
        for (int p = 0; p < PARTITIONS; p++) {
            startClient("poller-" + p, new Poller(p));
        }
        if (user != null) {
            startClient("administrator", user);
        }
    }

    @Override
    public void readAll() {
        new ReplicaReads(this).readAll();
    }

    /** Sends up to five records at once. Each is a process in the history, since a process does one thing at a time. */
    private final class Sender implements Step {
        private final long[] processes = new long[IN_FLIGHT_MAX];
        private KafkaProducer<byte[], byte[]> producer = newProducer();

        Sender() {
            for (int i = 0; i < processes.length; i++) {
                processes[i] = history().newProcess();
            }
        }

        private KafkaProducer<byte[], byte[]> newProducer() {
            return new KafkaProducer<>(
                    settings(Map.of("delivery.timeout.ms", 10_000, "max.block.ms", 10_000, "linger.ms", 0)),
                    new ByteArraySerializer(),
                    new ByteArraySerializer());
        }

        @Override
        public void take(Random random) {
            int key = random.nextInt(PARTITIONS);
            int records = 1 + random.nextInt(IN_FLIGHT_MAX);
            long began = System.nanoTime();
            List<Long> values = new ArrayList<>();
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < records; i++) {
                long value = nextValue();
                int bytes = random.nextInt(LARGE_ONE_IN) == 0 ? random.nextInt(LogShape.SEVERAL_PAGES) : 0;
                values.add(value);
                history().invoke(processes[i], "send", List.of(List.of("send", key, value)));
                sent.add(producer.send(new ProducerRecord<>(topic(), key, null, value(value, bytes, random))));
            }
            boolean isUsable = true;
            long last = -1;
            for (int i = 0; i < records; i++) {
                try {
                    long offset = sent.get(i).get().offset();
                    history()
                            .complete(
                                    processes[i],
                                    Type.OK,
                                    "send",
                                    List.of(List.of("send", key, List.of(offset, values.get(i)))));
                    succeeded(began);
                    if (offset <= last) {
                        throw new IllegalStateException("record " + values.get(i) + " is at offset " + offset
                                + ", although the one sent before is at " + last);
                    }
                    last = offset;
                } catch (ExecutionException e) { // it may have been written
                    history()
                            .complete(
                                    processes[i],
                                    Type.INFO,
                                    "send",
                                    List.of(List.of("send", key, values.get(i))),
                                    error(e));
                    processes[i] = history().newProcess();
                    isUsable &=
                            e.getCause() instanceof TimeoutException || (user != null && user.isRefused(e.getCause()));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException("interrupted", e);
                }
            }
            if (!isUsable) {
                producer.close(CLOSE);
                producer = newProducer();
            }
            pause(PAUSE_MS);
        }

        @Override
        public void close() {
            producer.close(CLOSE);
        }
    }

    /** Follows a partition, and begins again at its start once in a while. Fails if records that it has read are gone. */
    private final class Poller implements Step {
        private static final int AGAIN_ONE_IN = 300;

        private final TopicPartition partition;
        private final long process = history().newProcess();
        private final KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                settings(Map.of("auto.offset.reset", "none", "max.poll.records", 200)),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());

        Poller(int key) {
            partition = new TopicPartition(topic(), key);
            consumer.assign(List.of(partition));
            begin();
        }

        private void begin() {
            history().invoke(process, "assign", List.of(partition.partition()));
            history().complete(process, Type.OK, "assign", List.of(partition.partition()));
            consumer.seek(partition, 0);
        }

        @Override
        public void take(Random random) {
            if (random.nextInt(AGAIN_ONE_IN) == 0) {
                begin();
            }
            history().invoke(process, "poll", List.of(List.of("poll")));
            List<List<Long>> records = new ArrayList<>();
            try {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                    records.add(List.of(record.offset(), number(record.value())));
                }
            } catch (TopicAuthorizationException | AuthenticationException e) {
                if (user == null) {
                    throw e;
                }
                user.isRefused(e);
                history().complete(process, Type.FAIL, "poll", List.of(List.of("poll")), error(e));
                pause(REFUSED_MS);
                return;
            }
            Map<String, ?> polled =
                    records.isEmpty() ? Map.of() : Map.of(Integer.toString(partition.partition()), records);
            history().complete(process, Type.OK, "poll", List.of(List.of("poll", polled)), Map.of("node", "leader"));
        }

        @Override
        public void close() {
            try {
                consumer.close(CloseOptions.timeout(CLOSE));
            } catch (InterruptException e) {
                // The run was given up.
            }
        }
    }
}
