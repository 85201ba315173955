package histories;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.*;
import static org.apache.pulsar.client.api.SubscriptionInitialPosition.Earliest;
import static org.apache.pulsar.client.api.SubscriptionType.*;

import java.util.*;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.*;

/**
 * The steps that follow from one seed, whatever the server answers, and their results. The steps avoid the differences that the manual
 * lists: a consumer acknowledges all messages of a batch or none, a subscription begins on all partitions, and Key_Shared does not seek
 * to a producer's id.
 */
final class History {
    private static final List<String> SUBSCRIPTIONS = List.of("a", "b", "billing/eu ä");
    private static final List<SubscriptionType> TYPES = List.of(Exclusive, Failover, Shared, Key_Shared);

    private final long seed;
    private final Random random;
    private final Server server = new Server();
    private final List<String> results = Collections.synchronizedList(new ArrayList<>());
    private final SortedMap<String, KnownTopic> topics = new TreeMap<>();
    private int batches;

    private boolean isFollowing;

    /** The pattern consumer; null if there is none, or its start has failed. */
    private Consumer<String> follower;

    /** Acknowledges, after a restart, what it has received before. */
    private Callable<Object> lateAcknowledgement = () -> "nothing";

    History(long seed) throws PulsarClientException {
        this.seed = seed;
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    List<String> results() {
        return List.copyOf(results);
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            String name = seed + "-t" + random.nextInt(3);
            KnownTopic topic = topics.get(name);
            if (topic == null) {
                create(name);
                continue;
            }
            switch (topic.sent.isEmpty() ? 0 : random.nextInt(22)) {
                case 0, 1, 2, 3 -> send(topic, pick(topic.partitions()));
                case 4, 5, 6, 7 ->
                    receive(topic, pick(SUBSCRIPTIONS), random.nextInt(3) == 0 ? pick(topic.partitions()) : name);
                case 8, 9, 10 -> seek(topic);
                case 11, 12 -> read(topic);
                case 13, 14 -> grow(topic);
                case 15 -> delete(topic);
                case 16 -> unsubscribe(topic);
                case 17, 18 -> follow();
                case 19 -> sendLarge(topic);
                case 20 -> giveUp();
                default -> sendNumbered();
            }
        }
    }

    void beforeRestart() {
        lateAcknowledgement = () -> "nothing";
        if (!topics.isEmpty()) {
            KnownTopic topic = pick(List.copyOf(topics.values()));
            SubscriptionType type = pick(TYPES);
            step("hold " + topic.name + " " + type, () -> {
                var builder = server.consumer("late", type).topic(topic.name).subscriptionInitialPosition(Earliest);
                Consumer<String> consumer = builder.subscribe();
                List<Message<String>> held = server.drain(consumer, topic.partitions());
                lateAcknowledgement = () -> {
                    try (consumer) {
                        server.drain(consumer, topic.partitions()); // it has reconnected then
                        acknowledge(consumer, held);
                    }
                    try (Consumer<String> next = builder.subscribe()) {
                        return show(server.drain(next, topic.partitions()), type);
                    }
                };
                return show(held, type);
            });
        }
    }

    void afterRestart() {
        step("acknowledge after the restart", lateAcknowledgement);
    }

    void finish() {
        stopFollowing();
        topics.values()
                .forEach(topic -> List.copyOf(topic.subscriptions).forEach(name -> receive(topic, name, topic.name)));
        step("list", () -> server.list(seed + "-t\\d|[a-z].*"));
    }

    /** A subscription that acknowledges nothing keeps Pulsar from deleting messages. */
    private void create(String name) {
        KnownTopic topic = new KnownTopic(name, random.nextInt(3));
        topics.put(name, topic);
        step("create " + name + " " + topic.count, () -> {
            int status = server.admin("PUT", topic.adminPath(), topic.count == 0 ? "" : "" + topic.count);
            server.consumer("keep", Exclusive).topic(name).subscribe().close();
            awaitFollower();
            return status;
        });
    }

    private void grow(KnownTopic topic) {
        if (topic.count == 0 || topic.count > 3) {
            return;
        }
        topic.count++;
        step("grow " + topic.name + " " + topic.count, () -> {
            int status = server.admin("POST", topic.adminPath(), "" + topic.count);
            awaitFollower();
            return status;
        });
        String added = topic.partitions().get(topic.count - 1);
        send(topic, added);
        receive(topic, pick(SUBSCRIPTIONS), added);
    }

    private void delete(KnownTopic topic) {
        stopFollowing();
        topics.remove(topic.name);
        step("delete " + topic.name, () -> {
            for (String partition : topic.partitions()) {
                server.closeProducer(partition);
            }
            return server.admin("DELETE", topic.adminPath(), "");
        });
    }

    private void send(KnownTopic topic, String partition) {
        int batch = batches++;
        List<String> values = IntStream.range(0, 1 + random.nextInt(6))
                .mapToObj(i -> batch + "." + i)
                .toList();
        values.forEach(value -> topic.sent.add(new KnownTopic.Sent(partition, value)));
        boolean reopens = random.nextInt(4) == 0;
        step("send " + partition + " " + values, () -> {
            if (reopens) {
                server.closeProducer(partition);
            }
            List<MessageId> ids = server.send(partition, values);
            IntStream.range(0, ids.size()).forEach(i -> topic.producerIds.put(values.get(i), ids.get(i)));
            return "ok";
        });
    }

    /** Only its compression lets it pass the client's limit. */
    private void sendLarge(KnownTopic topic) {
        String partition = pick(topic.partitions());
        String value = batches++ + "." + "x".repeat((5 << 20) - 10_000 + random.nextInt(15_000));
        String property = "p".repeat(random.nextInt(40_000));
        step("send " + partition + " " + value.length() + " + " + property.length() + " bytes", () -> {
            try (var producer = server.newProducer(partition)
                    .compressionType(CompressionType.LZ4)
                    .create()) {
                producer.newMessage().value(value).property("p", property).send();
                return "ok";
            }
        });
    }

    /** @param source the topic, or one of its partitions */
    private void receive(KnownTopic topic, String subscription, String source) {
        SubscriptionType type = pick(TYPES);
        boolean isNew = topic.subscriptions.add(subscription);
        SubscriptionInitialPosition position = pick(List.of(SubscriptionInitialPosition.values()));
        int acknowledged = random.nextInt(3);
        boolean asksAgain = random.nextInt(4) == 0;
        step("receive " + source + " " + subscription + " " + type + (isNew ? " " + position : ""), () -> {
            var builder = server.consumer(subscription, type).subscriptionInitialPosition(position);
            if (isNew) {
                builder.clone().topic(topic.name).subscribe().close();
            }
            List<String> partitions = source.equals(topic.name) ? topic.partitions() : List.of(source);
            try (Consumer<String> consumer = builder.topic(source).subscribe()) {
                List<Message<String>> messages = server.drain(consumer, partitions);
                messages.forEach(message -> topic.consumerIds.put(label(message), message.getMessageId()));
                acknowledge(
                        consumer,
                        messages.stream()
                                .filter(message -> batch(message) % 2 < acknowledged)
                                .toList());
                if (!asksAgain) {
                    return show(messages, type);
                }
                consumer.redeliverUnacknowledgedMessages();
                SECONDS.sleep(1); // the client drops what arrives while it empties its queues
                return show(messages, type) + ", again " + show(server.drain(consumer, partitions), Shared);
            }
        });
    }

    private void seek(KnownTopic topic) {
        KnownTopic.Sent target = pick(topic.sent);
        boolean isOfProducer = random.nextBoolean();
        boolean isInclusive = random.nextBoolean();
        boolean hasConsumersId = !isOfProducer && topic.consumerIds.containsKey(target.value());
        SubscriptionType picked = pick(TYPES);
        SubscriptionType type = picked == Key_Shared && !hasConsumersId ? Shared : picked;
        step("seek " + target + " " + type + describe(isOfProducer, isInclusive), () -> {
            var builder = server.consumer("replay", type).topic(target.partition());
            try (Consumer<String> consumer = (isInclusive ? builder.startMessageIdInclusive() : builder).subscribe()) {
                consumer.seek(id(topic, target, isOfProducer));
                return show(server.drain(consumer, List.of(target.partition())), type);
            }
        });
    }

    private void read(KnownTopic topic) {
        KnownTopic.Sent start = pick(topic.sent);
        boolean isOfProducer = random.nextBoolean();
        boolean isInclusive = random.nextBoolean();
        step("read " + start + describe(isOfProducer, isInclusive), () -> {
            var builder = server.reader(start.partition()).startMessageId(id(topic, start, isOfProducer));
            try (Reader<String> reader = (isInclusive ? builder.startMessageIdInclusive() : builder).create()) {
                // Pulsar's hasMessageAvailable can promise a message after the last one.
                String marker = server.mark(start.partition());
                List<String> values = new ArrayList<>();
                while (!values.contains(marker) && !values.contains("nothing")) {
                    values.add(label(reader.readNext(Server.PATIENCE_SECONDS, SECONDS)));
                }
                return values;
            }
        });
    }

    /** A program stores an id as bytes. A message that no consumer has had yet has only the producer's id. */
    private static MessageId id(KnownTopic topic, KnownTopic.Sent message, boolean isOfProducer) throws Exception {
        MessageId sent = topic.producerIds.get(message.value());
        return MessageId.fromByteArray(
                (isOfProducer ? sent : topic.consumerIds.getOrDefault(message.value(), sent)).toByteArray());
    }

    private static String describe(boolean isOfProducer, boolean isInclusive) {
        return (isOfProducer ? " producer's id" : " consumer's id") + (isInclusive ? " inclusive" : "");
    }

    private void unsubscribe(KnownTopic topic) {
        String subscription = pick(SUBSCRIPTIONS);
        topic.subscriptions.remove(subscription);
        step("unsubscribe " + topic.name + " " + subscription, () -> {
            server.consumer(subscription, Exclusive)
                    .topic(topic.name)
                    .subscribe()
                    .unsubscribe();
            return "ok";
        });
    }

    /** No history has a topic that begins with a letter, so both patterns mean the same. */
    private void follow() {
        if (isFollowing) {
            step("follow", this::drainFollower);
            return;
        }
        isFollowing = true;
        String pattern = random.nextInt(4) == 0 ? "(" + seed + "-t\\d|[a-z].*)" : seed + "-t\\d";
        step("follow " + pattern, () -> {
            follower = server.consumer("follower", Exclusive)
                    .topicsPattern("public/default/" + pattern)
                    .subscribe();
            return drainFollower();
        });
    }

    private String drainFollower() throws PulsarClientException {
        if (follower == null) {
            return "no consumer";
        }
        var messages = server.drain(
                follower,
                topics.values().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .toList());
        acknowledge(follower, messages);
        // A restart repeats the messages that were in the client's queue.
        return show(
                List.copyOf(messages.stream()
                        .collect(toMap(History::label, one -> one, (first, again) -> first, LinkedHashMap::new))
                        .values()),
                Exclusive);
    }

    /** It would skip what a new topic gets before it has subscribed. The wait is shorter than the minute after which it looks by itself. */
    private void awaitFollower() throws Exception {
        int partitions = topics.values().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
        for (int i = 0; follower != null && i < 20; i++) {
            SECONDS.sleep(1);
            if (follower.isConnected() && follower.getLastMessageIds().size() == partitions) {
                return;
            }
        }
    }

    private void stopFollowing() {
        if (isFollowing) {
            isFollowing = false;
            step("stop following", () -> {
                try (Consumer<String> last = follower) {
                    return drainFollower();
                } finally {
                    follower = null;
                }
            });
        }
    }

    /** A message fails until it is a dead letter. The client derives names of topics and producers from the given ones. */
    private void giveUp() {
        String topic = seed + "-r" + batches++ + "r".repeat(random.nextInt(80));
        String subscription = "s".repeat(1 + random.nextInt(120));
        String name = "c".repeat(1 + random.nextInt(80));
        boolean usesRetryTopic = random.nextBoolean();
        step(
                "give up, with names of " + List.of(topic.length(), subscription.length(), name.length())
                        + (usesRetryTopic ? " and a retry topic" : ""),
                () -> {
                    try (var letters = server.consumer("d", Exclusive)
                                    .topic(topic + "-" + subscription + "-DLQ")
                                    .subscribe();
                            var consumer = server.consumer(subscription, Shared)
                                    .topic(topic)
                                    .consumerName(name)
                                    .enableRetry(usesRetryTopic)
                                    .negativeAckRedeliveryDelay(100, MILLISECONDS)
                                    .deadLetterPolicy(DeadLetterPolicy.builder()
                                            .maxRedeliverCount(2)
                                            .build())
                                    .subscribe()) {
                        server.send(topic, List.of("0.0"));
                        server.closeProducer(topic);
                        for (int attempt = 0; attempt < 3; attempt++) {
                            Message<String> message = consumer.receive(Server.PATIENCE_SECONDS, SECONDS);
                            if (usesRetryTopic) {
                                consumer.reconsumeLater(message, 100, MILLISECONDS);
                            } else {
                                consumer.negativeAcknowledge(message);
                            }
                        }
                        return label(letters.receive(Server.PATIENCE_SECONDS, SECONDS));
                    }
                });
    }

    /** A producer with a name that was used before sends old and new sequence ids to a topic with deduplication. */
    private void sendNumbered() {
        String topic = seed + "-numbered";
        String name = pick(List.of("north", "south"));
        int batch = batches++;
        int[] numbers = random.ints(3, 0, 5 + batch).sorted().distinct().toArray();
        step("send as " + name + " " + Arrays.toString(numbers), () -> {
            if (server.admin("PUT", topic, "") == 204) {
                server.consumer("all", Exclusive).topic(topic).subscribe().close();
                server.admin("POST", topic + "/deduplicationEnabled", "true");
                SECONDS.sleep(6); // Pulsar applies a policy after it has answered
            }
            try (var producer = server.newProducer(topic)
                            .producerName(name)
                            .enableBatching(false)
                            .create();
                    var consumer =
                            server.consumer("all", Exclusive).topic(topic).subscribe()) {
                long last = producer.getLastSequenceId();
                for (int number : numbers) {
                    producer.newMessage()
                            .sequenceId(number)
                            .value(batch + "." + number)
                            .send();
                }
                List<Message<String>> messages = server.drain(consumer, List.of(topic));
                acknowledge(consumer, messages);
                return "after " + last + " " + show(messages, Exclusive);
            }
        });
    }

    private static void acknowledge(Consumer<String> consumer, List<Message<String>> messages)
            throws PulsarClientException {
        for (Message<String> message : messages) {
            consumer.acknowledge(message);
        }
    }

    /** The number of its batch, or of its marker. */
    private static int batch(Message<String> message) {
        return Integer.parseInt(label(message).replace("m", "").split("\\.")[0]);
    }

    private static String label(Message<String> message) {
        if (message == null) {
            return "nothing";
        }
        String value = message.getValue();
        return value.length() < 100
                ? value
                : value.substring(0, value.indexOf('.') + 1) + value.length() + "+"
                        + message.getProperty("p").length();
    }

    /** By partition. Only a single active consumer gets them in their order. */
    private static String show(List<Message<String>> messages, SubscriptionType type) {
        SortedMap<String, List<String>> labels = messages.stream()
                .collect(groupingBy(
                        message -> message.getTopicName().replaceAll(".*/", ""),
                        TreeMap::new,
                        mapping(History::label, toList())));
        if (type == Shared || type == Key_Shared) {
            labels.values().forEach(Collections::sort);
        }
        return labels.toString();
    }

    private void step(String what, Callable<Object> body) {
        Object result;
        try {
            result = body.call();
        } catch (Exception e) {
            e.printStackTrace();
            result = e.getClass().getSimpleName();
        }
        String line = seed + " " + results.size() + " " + what + ": " + result;
        System.err.println(line);
        results.add(line);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
