package io.holdfast.bench.peer;

import io.holdfast.bench.peer.Rounds.Sample;
import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.FetchConsumer;
import io.nats.client.JetStream;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/** The loads of bench/jetstream.sh. Arguments are KEY=VALUE: clusters, loads, and those of {@link Rounds}. */
final class JetStreamLoad {
    private static final String STREAM = "bench";
    private static final int MESSAGE_BYTES = 128;
    private static final int WINDOW = 4000;
    private static final int BATCH = 250;
    private static final int KEYS = 10_000;
    private static final int CALLERS = 12;
    private static final int SAMPLES = 1000;

    private final List<Connection> clients = new ArrayList<>();
    private final Rounds rounds;
    private final JetStreamManagement management;

    private interface Work {
        long run(Connection client) throws Exception;
    }

    private JetStreamLoad(String addresses, Rounds rounds) throws Exception {
        this.rounds = rounds;
        for (String address : addresses.split(",")) {
            clients.add(Nats.connect(address));
        }
        management = clients.get(0)
                .jetStreamManagement(JetStreamOptions.builder()
                        .requestTimeout(Deliveries.PATIENCE)
                        .build());
        management.addStream(StreamConfiguration.builder()
                .name(STREAM)
                .subjects(STREAM + ".*")
                .replicas(clients.size())
                .build());
        for (String bucket : List.of("calls", "keys", "overwrites")) {
            management.addStream(KeyValueConfiguration.builder()
                    .name(bucket)
                    .replicas(clients.size())
                    .build()
                    .getBackingConfig());
        }
        pipeline(clients.get(0), n -> "$KV.calls.k" + n, n -> n < KEYS);
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        Rounds rounds = new Rounds(given);
        Rounds.exitOnFailure();
        Map<String, JetStreamLoad> systems = rounds.connect(given.get("clusters"), JetStreamLoad::new);
        for (String load : given.get("loads").split(",")) {
            if (load.equals("keys") || load.equals("overwrites")) {
                for (var system : systems.entrySet()) {
                    Sample sample = load.equals("keys")
                            ? system.getValue().fill(load, 1_000_000, 1_000_000)
                            : system.getValue().fill(load, 1000, 10_000_000);
                    System.out.printf(
                            Locale.ROOT, "%s on %s: %,.0f puts/s%n", load, system.getKey(), sample.perSecond());
                }
            } else {
                rounds.compare(
                        load,
                        List.copyOf(systems.keySet()),
                        (system, time) -> systems.get(system).run(load, time));
            }
        }
        System.exit(0);
    }

    private Sample run(String load, Duration time) throws Exception {
        rounds.awaitIdle();
        long end = System.nanoTime() + time.toNanos();
        return switch (load) {
            case "publish" ->
                measure(
                        clients.size(),
                        client -> pipeline(client, n -> STREAM + "." + n % 16, n -> System.nanoTime() < end));
            case "fetch" -> fetch(time);
            case "put", "get" -> measure(CALLERS, client -> call(client.keyValue("calls"), load.equals("put"), end));
            default -> throw new IllegalArgumentException("there is no load " + load);
        };
    }

    private Sample measure(int threads, Work work) throws Exception {
        return rounds.measure(() -> Rounds.sumOfThreads(threads, i -> () -> work.run(clients.get(i % clients.size()))));
    }

    /** Each message begins with its number. Returns how many there were, when all are acknowledged. */
    private static long pipeline(Connection client, LongFunction<String> subjects, LongPredicate goesOn)
            throws Exception {
        JetStream stream = client.jetStream();
        Queue<Future<?>> open = new ArrayDeque<>();
        long sent = 0;
        for (; goesOn.test(sent); sent++) {
            open.add(stream.publishAsync(
                    subjects.apply(sent),
                    ByteBuffer.allocate(MESSAGE_BYTES).putLong(sent).array()));
            if (open.size() == WINDOW) {
                open.remove().get();
            }
        }
        for (Future<?> acknowledgement : open) {
            acknowledgement.get();
        }
        return sent;
    }

    /** Reads what the load "publish" has written. Ends when the server has processed all acknowledgements. */
    private Sample fetch(Duration time) throws Exception {
        String name = "c" + System.nanoTime();
        AtomicLong left = new AtomicLong(management
                .addOrUpdateConsumer(
                        STREAM, ConsumerConfiguration.builder().durable(name).build())
                .getNumPending());
        if (left.get() < BATCH) {
            throw new IllegalStateException("run the load publish before fetch");
        }
        long end = System.nanoTime() + time.toNanos();
        Sample sample = measure(clients.size(), client -> {
            ConsumerContext consumer = client.getConsumerContext(STREAM, name);
            long count = 0;
            while (System.nanoTime() < end && left.addAndGet(-BATCH) >= 0) {
                try (FetchConsumer batch = consumer.fetchMessages(BATCH)) {
                    for (Message message = batch.nextMessage(); message != null; message = batch.nextMessage()) {
                        message.ack();
                        count++;
                    }
                }
            }
            while (consumer.getConsumerInfo().getNumAckPending() > 0) {
                Thread.sleep(5);
            }
            return count;
        });
        management.deleteConsumer(STREAM, name);
        return sample;
    }

    private static long call(KeyValue bucket, boolean puts, long endNanos) throws Exception {
        long count = 0;
        for (; System.nanoTime() < endNanos; count++) {
            String key = "k" + ThreadLocalRandom.current().nextInt(KEYS);
            if (puts) {
                bucket.put(key, new byte[MESSAGE_BYTES]);
            } else {
                Objects.requireNonNull(bucket.get(key), key);
            }
        }
        return count;
    }

    private Sample fill(String name, int keys, long puts) throws Exception {
        Sample sample = measure(1, client -> pipeline(client, n -> "$KV." + name + ".k" + n % keys, n -> n < puts));
        KeyValue bucket = clients.get(clients.size() - 1).keyValue(name);
        for (int key = 0; key < keys; key += keys / SAMPLES) {
            if (ByteBuffer.wrap(bucket.get("k" + key).getValue()).getLong() != puts - keys + key) {
                throw new IllegalStateException("key " + key + " does not have its last value");
            }
        }
        if (bucket.getStatus().getEntryCount() != keys || bucket.keys().size() != keys) {
            throw new IllegalStateException("the bucket does not have " + keys + " keys");
        }
        return sample;
    }
}
