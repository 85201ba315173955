package io.holdfast.bench.peer;

import io.holdfast.bench.peer.Rounds.Sample;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionType;

/** The loads of bench/pulsar.sh. Arguments are KEY=VALUE: clusters, loads, later-warm, and those of {@link Rounds}, with one pid for each cluster. */
final class PulsarLoad {
    static final String BATCHED = "with batches";
    private static final String TOPIC = "bench";
    private static final int MESSAGE_BYTES = 1000;
    private static final int IN_FLIGHT_MAX = 5000;
    private static final Duration STEADY_INTERVAL = Duration.ofMillis(1);
    private static final int REST_SECONDS = 1;

    private final Rounds rounds;
    private final Producer<byte[]> single;
    private final Producer<byte[]> batching;
    private final Arrivals receipts = new Arrivals();
    private final Arrivals deliveries = new Arrivals();

    /** Limits the messages that are on their way, and measures their times. */
    private static final class Arrivals {
        final Semaphore room = new Semaphore(IN_FLIGHT_MAX);
        final Histogram micros = new ConcurrentHistogram(3);

        void expect(int messages) throws InterruptedException {
            if (!room.tryAcquire(messages, Deliveries.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("receipts or messages are missing");
            }
        }

        void arrived(long sentNanos) {
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sentNanos));
            room.release();
        }

        void awaitAll() throws InterruptedException {
            expect(IN_FLIGHT_MAX);
            if (room.availablePermits() > 0) {
                throw new IllegalStateException("messages have arrived twice");
            }
            room.release(IN_FLIGHT_MAX);
        }

        String cells() {
            return String.format(
                    Locale.ROOT,
                    " %.1f | %.1f |",
                    micros.getValueAtPercentile(50) / 1e3,
                    micros.getValueAtPercentile(99) / 1e3);
        }
    }

    private PulsarLoad(String address, Rounds rounds) throws PulsarClientException {
        this.rounds = rounds;
        PulsarClient client =
                PulsarClient.builder().serviceUrl("pulsar://" + address).build();
        client.newConsumer()
                .topic(TOPIC)
                .subscriptionName(TOPIC)
                .subscriptionType(SubscriptionType.Shared)
                .messageListener((consumer, message) -> {
                    var unused = consumer.acknowledgeAsync(message);
                    deliveries.arrived(ByteBuffer.wrap(message.getData()).getLong());
                })
                .subscribe();
        single = client.newProducer().topic(TOPIC).enableBatching(false).create();
        batching = client.newProducer().topic(TOPIC).create();
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = new HashMap<>(PeerLoad.byKey(arguments));
        Rounds.exitOnFailure();
        Map<String, PulsarLoad> systems = new Rounds(given).connect(given.get("clusters"), PulsarLoad::new);
        List<String> names = List.copyOf(systems.keySet());
        printMemory("before the loads", names, given.get("pids"));
        for (String load : given.get("loads").split(" ", -1)) {
            boolean isBatched = load.equals("batches");
            switch (load) {
                case "single", "batches" ->
                    new Rounds(given)
                            .compare(
                                    isBatched ? BATCHED : "without batches",
                                    names,
                                    (name, time) -> systems.get(name).atFullSpeed(isBatched, time));
                case "steady" -> compareLatency(systems, given);
                default -> throw new IllegalArgumentException("there is no load " + load);
            }
            given.put("warm", given.get("later-warm"));
        }
        printMemory("after the loads", names, given.get("pids"));
        System.exit(0);
    }

    private Sample atFullSpeed(boolean isBatched, Duration time) throws Exception {
        rounds.awaitIdle(REST_SECONDS);
        return rounds.measure(() -> send(isBatched ? batching : single, Duration.ZERO, time));
    }

    private static void compareLatency(Map<String, PulsarLoad> systems, Map<String, String> given)
            throws InterruptedException {
        for (PulsarLoad system : systems.values()) {
            system.sendSteadily(given.get("warm"));
            system.receipts.micros.reset();
            system.deliveries.micros.reset();
        }
        for (int round = 0; round < Integer.parseInt(given.get("rounds")); round++) {
            for (PulsarLoad system : systems.values()) {
                system.sendSteadily(given.get("seconds"));
            }
        }
        System.out.println(
                "| 1,000 messages/s | receipt: median, ms | p99 | delivery: median, ms | p99 |\n|" + "---|".repeat(5));
        systems.forEach((name, system) ->
                System.out.println("| " + name + " |" + system.receipts.cells() + system.deliveries.cells()));
        System.out.println();
    }

    private void sendSteadily(String seconds) throws InterruptedException {
        rounds.awaitIdle(REST_SECONDS);
        send(batching, STEADY_INTERVAL, Duration.ofSeconds(Long.parseLong(seconds)));
    }

    /** Returns the number of messages, when all have their receipts and have arrived. */
    private long send(Producer<byte[]> producer, Duration interval, Duration time) throws InterruptedException {
        long start = System.nanoTime();
        long sent = 0;
        for (; System.nanoTime() - start < time.toNanos(); sent++) {
            byte[] body = new byte[MESSAGE_BYTES];
            ThreadLocalRandom.current().nextBytes(body);
            LockSupport.parkNanos(start + sent * interval.toNanos() - System.nanoTime());
            long now = System.nanoTime();
            receipts.expect(1);
            deliveries.expect(1);
            var unused = producer.sendAsync(ByteBuffer.wrap(body).putLong(now).array())
                    .whenComplete((id, failure) -> {
                        if (failure == null) {
                            receipts.arrived(now);
                        } else {
                            System.err.println(failure);
                        }
                    });
        }
        receipts.awaitAll();
        deliveries.awaitAll();
        return sent;
    }

    private static void printMemory(String title, List<String> names, String pids) throws IOException {
        System.out.println("| " + title + " | resident memory, MiB |\n|---|---|");
        for (int i = 0; i < names.size(); i++) {
            String status = Files.readString(Path.of("/proc", pids.split(",", -1)[i], "status"));
            long kibibytes = Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s*(\\d+).*", "$1"));
            System.out.println("| " + names.get(i) + " | " + kibibytes / 1024 + " |");
        }
        System.out.println();
    }
}
