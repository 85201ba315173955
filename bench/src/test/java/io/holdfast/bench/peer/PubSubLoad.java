package io.holdfast.bench.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.holdfast.bench.peer.MessageClient.Running;
import io.holdfast.bench.peer.MessageClient.Sender;
import io.holdfast.bench.peer.Rounds.Sample;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.record.RecordHeader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * The steps of bench/pubsub.sh, and the workers of bench/queues.sh. Arguments are KEY=VALUE: step, servers (one address), partitions, size, messages,
 * running (a file), and those of {@link Rounds}. All groups are created as subscriptions, so they have the same settings for each client.
 */
@SuppressWarnings("try") // a subscriber only has to run during its block
final class PubSubLoad {
    private static final String GROUP = "all";
    private static final String FILTERED = "rare";
    private static final int REPLICAS = 3;
    private static final int GOOGLES_OUTSTANDING = 1000;
    private static final int WINDOW = 10_000;
    private static final int MATCH_ONE_IN = 1000;
    private static final int RECEIVED_BEFORE_MEMORY = 3000;
    private static final Duration SLOW_HANDLER = Duration.ofMillis(10);
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final HoldfastClient client;
    private final ManagedChannel channel;
    private final MessageClient own;
    private final GoogleMessageClient google;
    private final Rounds rounds;
    private final int partitions;
    private final int backlog;
    private final byte[] message;
    private volatile Throwable failure;

    private PubSubLoad(HoldfastClient client, ManagedChannel channel, Map<String, String> given) {
        this.client = client;
        this.channel = channel;
        own = new OwnMessageClient(client, GOOGLES_OUTSTANDING);
        google = new GoogleMessageClient(channel, false);
        rounds = new Rounds(given);
        partitions = Integer.parseInt(given.get("partitions"));
        backlog = Integer.parseInt(given.get("messages"));
        message = new byte[Integer.parseInt(given.get("size"))];
        new Random(7).nextBytes(message);
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        ManagedChannel channel = Grpc.newChannelBuilder(given.get("servers"), InsecureChannelCredentials.create())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        try (HoldfastClient client = HoldfastClient.connect(given.get("servers"))) {
            PubSubLoad load = new PubSubLoad(client, channel, given);
            switch (given.get("step")) {
                case "rates" -> load.rates();
                case "key" -> load.oneKey();
                case "worker" -> load.workers();
                case "filter" -> load.filter();
                case "backlog" -> load.backlog(Path.of(given.get("running")));
                default -> throw new IllegalArgumentException("step must be rates, key, worker, filter or backlog");
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private void rates() throws Exception {
        Map<String, MessageClient> clients = new LinkedHashMap<>();
        clients.put("Holdfast's client", new OwnMessageClient(client, 0));
        clients.put("Google's client", google);
        clients.put("Google's client, tuned", new GoogleMessageClient(channel, true));
        List<String> names = List.copyOf(clients.keySet());
        clients.put("Holdfast's client, 1,000 outstanding", own);
        clients.put(
                "Holdfast's client, tuned", new OwnMessageClient(client, (int) GoogleMessageClient.TUNED_OUTSTANDING));
        try (Topic topic = new Topic("receive")) {
            fill(topic.name);
            rounds.compare(
                    "receive and acknowledge",
                    List.copyOf(clients.keySet()),
                    (name, time) -> receive(clients.get(name), topic.name, false, time));
        }
        try (Topic topic = new Topic("publish")) {
            rounds.compare("publish", names, (name, time) -> publish(clients.get(name), topic.name, time));
        }
    }

    private void oneKey() throws Exception {
        MessageClient worker = new OwnMessageClient(client, 0);
        try (Topic topic = new Topic("key");
                Producer producer = client.newProducer()) {
            Semaphore window = new Semaphore(WINDOW);
            Consumer<Throwable> confirmed = releasing(window);
            ProducerRecord record = ProducerRecord.of(topic.name, "key".getBytes(UTF_8), message);
            send(window, sent -> sent < backlog, number -> producer.send(record, (at, why) -> confirmed.accept(why)));
            rounds.compare(
                    "one ordering key",
                    List.of("Google's client", "Holdfast's client"),
                    (name, time) -> receive(name.startsWith("Google") ? google : worker, topic.name, true, time));
        }
    }

    private void workers() throws Exception {
        try (Topic topic = new Topic("worker")) {
            fill(topic.name);
            rounds.compare(
                    "prefetch of QueueWorker",
                    List.of("20000", "1000", "default"),
                    (name, time) -> receive(
                            new OwnMessageClient(client, name.equals("default") ? 0 : Integer.parseInt(name)),
                            topic.name,
                            false,
                            time));
        }
    }

    /** Counts from the first message until the time is over or the backlog is empty. */
    private Sample receive(MessageClient with, String topic, boolean isOrdered, Duration time) throws Exception {
        google.createSubscription(topic, GROUP, "", isOrdered);
        client.queueGroups().seek(topic, GROUP, List.of(), Position.earliest());
        CountDownLatch left = new CountDownLatch(backlog);
        CountDownLatch first = new CountDownLatch(1);
        try (Running subscriber = with.subscribe(topic, GROUP, () -> {
            first.countDown();
            left.countDown();
        })) {
            check(first.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            return rounds.measure(() -> {
                long before = left.getCount();
                left.await(time.toSeconds(), TimeUnit.SECONDS);
                return before - left.getCount();
            });
        } finally {
            client.queueGroups().delete(topic, GROUP);
        }
    }

    private Sample publish(MessageClient with, String topic, Duration time) throws Exception {
        Semaphore window = new Semaphore(WINDOW);
        try (Sender sender = with.publish(topic, message, releasing(window))) {
            return rounds.measure(
                    () -> send(window, during(time), number -> sender.send().run()));
        }
    }

    private void filter() throws Exception {
        try (Topic topic = new Topic("filter")) {
            google.createSubscription(topic.name, GROUP, "");
            rounds.compare(
                    "a group",
                    List.of("alone", "beside a filtered group"),
                    (name, time) -> name.equals("alone")
                            ? flow(topic.name, time, sent -> {})
                            : flowWithFilter(topic.name, time));
        }
    }

    /** The time runs until the filtered group has its last match, so that it cannot leave its work for later. */
    private Sample flowWithFilter(String topic, Duration time) throws Exception {
        google.createSubscription(topic, FILTERED, "attributes.kind = \"rare\"");
        Semaphore matches = new Semaphore(0);
        try (Running worker = own.subscribe(topic, FILTERED, matches::release)) {
            return flow(topic, time, sent -> await(matches, (int) (sent / MATCH_ONE_IN)));
        } finally {
            client.queueGroups().delete(topic, FILTERED);
        }
    }

    /** Produces as fast as the group without a filter consumes. */
    private Sample flow(String topic, Duration time, LongConsumer atTheEnd) throws Exception {
        Semaphore window = new Semaphore(WINDOW);
        try (Producer producer = client.newProducer();
                Running worker = own.subscribe(topic, GROUP, window::release)) {
            return rounds.measure(() -> {
                long sent = send(
                        window, during(time), number -> producer.send(withKind(topic, number), (at, why) -> note(why)));
                atTheEnd.accept(sent);
                return sent;
            });
        }
    }

    private ProducerRecord withKind(String topic, long number) {
        RecordHeader kind = new RecordHeader("kind", (number % MATCH_ONE_IN == 0 ? "rare" : "usual").getBytes(UTF_8));
        return new ProducerRecord(topic, null, null, message, List.of(kind), System.currentTimeMillis());
    }

    /** Creates the file when the subscriber is at work, and ends when the file is gone. */
    private void backlog(Path running) throws Exception {
        try (Topic topic = new Topic("backlog-" + backlog)) {
            google.createSubscription(topic.name, GROUP, "");
            fill(topic.name);
            Semaphore received = new Semaphore(0);
            try (Running subscriber = google.subscribe(topic.name, GROUP, () -> {
                LockSupport.parkNanos(SLOW_HANDLER.toNanos());
                received.release();
            })) {
                await(received, Math.min(backlog, RECEIVED_BEFORE_MEMORY));
                System.out.printf(Locale.ROOT, "--- with a subscriber on %,d messages%n", backlog);
                Files.createFile(running);
                while (Files.exists(running)) {
                    Thread.sleep(100);
                }
            }
        }
    }

    private void fill(String topic) throws Exception {
        Semaphore window = new Semaphore(WINDOW);
        try (Sender sender = own.publish(topic, message, releasing(window))) {
            send(window, sent -> sent < backlog, number -> sender.send().run());
        }
    }

    /** Each message takes a permit. Returns the number of messages when all permits are back. */
    private long send(Semaphore window, LongPredicate goesOn, LongConsumer sendOne) {
        long sent = 0;
        while (goesOn.test(sent)) {
            await(window, 1);
            sendOne.accept(++sent);
        }
        await(window, WINDOW);
        return sent;
    }

    private static LongPredicate during(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        return sent -> System.nanoTime() < end;
    }

    private Consumer<Throwable> releasing(Semaphore window) {
        return why -> {
            note(why);
            window.release();
        };
    }

    private void note(Throwable why) {
        if (why != null) {
            failure = why;
        }
    }

    private void await(Semaphore permits, int count) {
        try {
            check(permits.tryAcquire(count, PATIENCE.toSeconds(), TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void check(boolean isInTime) {
        if (failure != null) {
            throw new IllegalStateException("a message was not published", failure);
        }
        if (!isInTime) {
            throw new IllegalStateException("messages did not arrive within " + PATIENCE.toSeconds() + " s");
        }
    }

    /** Exists until it is closed. */
    private final class Topic implements AutoCloseable {
        private final String name;

        Topic(String name) {
            this.name = name;
            client.topics().create(name, partitions, REPLICAS);
        }

        @Override
        public void close() {
            client.topics().delete(name);
        }
    }
}
