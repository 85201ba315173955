package io.holdfast.chaos.workload;

import io.holdfast.chaos.check.MatrixLedger.Plan;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Rollback;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Each protocol that acknowledges publishes, and each kind of durable consumer receives. For {@code MatrixChecker}.
 *
 * <p>A subject is {@code TOPIC.KIND.NUMBER}, and its first two tokens are its prefix. The topic lists its name and the kind {@code home}.
 * The subjects of the second topic have no lasting consumer, which would hide that a node misses their first binding or session.
 *
 * <p>For NATS, a PONG without an earlier error is the acknowledgement. Messages to subjects without a home are owed to queues, and to
 * sessions unless NATS sent them.
 *
 * <p>The consumers {@code ttl}, {@code delay} and {@code reject} receive dead letters: of a queue in which messages expire, of a delay
 * queue with {@code x-expires}, and of auto-delete queues whose worker rejects everything. Those whose names begin with {@code new-}
 * replace their destination every few seconds.
 */
public final class MatrixWorkload extends Workload {
    static final String TOPIC = "matrix";
    static final String STREAM_TOPIC = "matrix-stream";
    static final int PARTITIONS = 2;
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    static final Duration POLL = Duration.ofMillis(200);

    private static final List<String> FIRST_TOPIC = List.of(TOPIC);
    private static final List<String> BOTH_TOPICS = List.of(TOPIC, "matrix-side");
    private static final String HOME = "home";
    private static final String NO_HOME = "free";
    /** Without a home, a message of NATS is stored for queues, but is live for sessions. */
    private static final String LIVE = "live";

    /** Only with the first topic's name. The home is a stream. */
    private static final String STREAM = "stream";

    private static final String STREAM_PREFIX = TOPIC + "." + STREAM;

    private static final long BROKEN_MS = 500;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final NodeConnections nodes;
    private final List<MatrixPublisher> publishers = new ArrayList<>();
    private final List<MatrixConsumer> consumers = new ArrayList<>();
    private final MatrixHistory events;
    /** After the last fault: the publishers that have had no acknowledgement since. */
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();

    private volatile boolean isAfterFaults;

    interface NodeCall {
        void make(int node) throws Exception;
    }

    public MatrixWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super(TOPIC, environment, folder, beganNanos, seed);
        nodes = new NodeConnections(environment);
        GrpcMatrixClients grpc = new GrpcMatrixClients(client(), nodes);
        KafkaMatrixClients kafka = new KafkaMatrixClients(environment);
        AmqpMatrixClients amqp = new AmqpMatrixClients(environment);
        MqttMatrixClients mqtt = new MqttMatrixClients(environment);
        TextMatrixClients text = new TextMatrixClients(environment);

        addPublisher("producer", grpc::produce, HOME, STREAM);
        addPublisher("kafka", kafka::produce, HOME, STREAM);
        addPublisher("pubsub", grpc::publishByPubSub, HOME);
        addPublisher("http-record", text::postRecords, HOME, STREAM);
        addPublisher("http-message", text::postMessages, HOME, NO_HOME, STREAM);
        addPublisher("subject", grpc::publishToSubjects, HOME, NO_HOME, STREAM);
        addPublisher("amqp-confirm", amqp::publishWithConfirms, HOME, NO_HOME, STREAM);
        addPublisher("amqp-tx", amqp::publishInTransactions, HOME, NO_HOME, STREAM);
        addPublisher("stomp", text::sendByStomp, HOME, NO_HOME, STREAM);
        addPublisher("mqtt-1", mqtt.publisher(MqttQoS.AT_LEAST_ONCE), HOME, NO_HOME, STREAM);
        addPublisher("mqtt-2", mqtt.publisher(MqttQoS.EXACTLY_ONCE), HOME, NO_HOME, STREAM);
        addPublisher("nats", text::publishByNats, HOME, LIVE, STREAM);
        publishers.add(new MatrixPublisher(this, "jetstream", List.of(STREAM_PREFIX), text::publishByJetStream));

        NsqMatrixClients nsq = new NsqMatrixClients(environment);
        addPublisher("nsq", nsq::publish, HOME);
        addLasting("nsq", nsq, HOME);
        RocketMqMatrixClients rocketMq = new RocketMqMatrixClients(environment);
        addPublisher("rocketmq", rocketMq::publish, HOME);
        addLasting("rocketmq", rocketMq, HOME);
        PulsarMatrixClients pulsar = new PulsarMatrixClients(environment);
        addPublisher("pulsar", pulsar::publish, HOME);
        addLasting("pulsar", pulsar, HOME);
        for (JmsLibrary library : JmsLibrary.values()) {
            JmsMatrixClients jms = new JmsMatrixClients(environment, library);
            addPublisher(library.label(), jms::publish, HOME, NO_HOME, STREAM);
            addLasting(library.label(), jms, HOME, NO_HOME, LIVE, STREAM);
        }
        addLasting("log", kafka.consumer(), HOME);
        addLasting("group", grpc.queueGroup(), HOME);
        addLasting("pubsub", grpc.subscription(), HOME);
        addLasting("jetstream", text.pullConsumer(), STREAM);
        addLasting("session", mqtt.session("matrix-session", MqttQoS.EXACTLY_ONCE, FIRST_TOPIC), HOME, NO_HOME, STREAM);
        addLasting(
                "shared",
                mqtt.session("matrix-shared", MqttQoS.AT_LEAST_ONCE, List.of("$share/matrix/" + TOPIC)),
                HOME,
                NO_HOME,
                STREAM);
        addLasting("queue", amqp.queue("matrix-queue", FIRST_TOPIC), HOME, NO_HOME, LIVE, STREAM);
        addLasting("stomp", text.durableSubscription(), HOME, NO_HOME, LIVE, STREAM);
        addLasting("ttl", new DeadLetterDestination.Expiry(amqp), HOME, NO_HOME, LIVE, STREAM);
        addLasting("delay", new DeadLetterDestination.Delay(amqp), HOME, NO_HOME, LIVE, STREAM);
        addLasting("reject", new DeadLetterDestination.Rejection(amqp), HOME, NO_HOME, LIVE, STREAM);
        addChanging(
                "new-queue",
                n -> amqp.queue("matrix-queue-" + n, FIRST_TOPIC),
                prefixes(FIRST_TOPIC, HOME, NO_HOME, LIVE));
        addChanging(
                "new-binding",
                n -> amqp.binding("matrix-rebound", BOTH_TOPICS, n),
                prefixes(BOTH_TOPICS, HOME, NO_HOME, LIVE));
        addChanging(
                "new-session",
                n -> mqtt.session("matrix-session-" + n, MqttQoS.AT_LEAST_ONCE, BOTH_TOPICS),
                prefixes(BOTH_TOPICS, HOME, NO_HOME));

        Plan plan = new Plan(new LinkedHashMap<>(), new LinkedHashMap<>());
        publishers.forEach(publisher -> plan.publishers().put(publisher.name, publisher.prefixes));
        consumers.forEach(consumer -> plan.consumers().put(consumer.name, consumer.prefixes));
        events = new MatrixHistory(history(), plan);
    }

    private void addPublisher(String name, MatrixPublisher.Connector connector, String... kinds) {
        List<String> homes = new ArrayList<>();
        for (String kind : kinds) {
            switch (kind) {
                case HOME -> homes.addAll(prefixes(BOTH_TOPICS, HOME));
                case STREAM -> homes.add(STREAM_PREFIX);
                default ->
                    publishers.add(
                            new MatrixPublisher(this, name + ", no home", prefixes(BOTH_TOPICS, kind), connector));
            }
        }
        publishers.add(new MatrixPublisher(this, name, homes, connector));
    }

    private void addLasting(String name, MatrixDestination destination, String... kinds) {
        consumers.add(new MatrixConsumer(this, name, prefixes(FIRST_TOPIC, kinds), false, generation -> destination));
    }

    private void addChanging(String name, IntFunction<MatrixDestination> destinations, List<String> prefixes) {
        List<String> all =
                Stream.concat(prefixes.stream(), Stream.of(STREAM_PREFIX)).toList();
        consumers.add(new MatrixConsumer(this, name, all, true, destinations));
    }

    private static List<String> prefixes(List<String> topics, String... kinds) {
        return topics.stream()
                .flatMap(topic -> Stream.of(kinds).map(kind -> topic + "." + kind))
                .toList();
    }

    static String topicOf(String subject) {
        return subject.startsWith(STREAM_PREFIX) ? STREAM_TOPIC : subject.substring(0, subject.indexOf('.'));
    }

    @Override
    public void prepare() {
        for (String topic : BOTH_TOPICS) {
            createTopic(
                    topic,
                    TopicConfig.builder().partitions(PARTITIONS).subjects(List.of(topic, topic + "." + HOME + ".>")));
        }
        createTopic(
                STREAM_TOPIC,
                TopicConfig.builder().partitions(1).subjects(List.of(STREAM_PREFIX + ".>")).stream(
                        StreamConfig.builder().build()));
        consumeUntil(MatrixConsumer::isCreated);
    }

    @Override
    public void start() {
        publishers.forEach(publisher -> startClient("from-" + publisher.name, publisher));
        consumers.forEach(consumer -> startClient("to-" + consumer.name, consumer));
    }

    MatrixHistory events() {
        return events;
    }

    /** Each library has exceptions of its own, so nearly any counts as a fault. A client that always fails leaves its cells empty. */
    void atAnyNode(String client, Random random, NodeCall call) {
        int node = environment().anyNode(random);
        try {
            call.make(node);
        } catch (NumberFormatException e) {
            throw new IllegalStateException(client + " got a damaged message", e);
        } catch (Exception e) {
            events.failed(client, node, e);
            pause(BROKEN_MS);
        }
    }

    void acknowledged(MatrixHistory.Publish publish, long beganNanos) {
        events.acknowledged(publish);
        awaited.remove(publish.publisher());
        succeeded(beganNanos);
    }

    /** Then destinations stay, so that their cells fill on a slow machine too. */
    boolean isAfterFaults() {
        return isAfterFaults;
    }

    @Override
    public void awaitEnough() {
        isAfterFaults = true;
        publishers.forEach(publisher -> awaited.add(publisher.name));
        repeatUntil(() -> awaited.isEmpty() && events.hasEnough(), PATIENCE, () -> pause(POLL.toMillis()));
        if (!awaited.isEmpty()) {
            throw new IllegalStateException("these publishers got no acknowledgement after the last fault: " + awaited);
        }
        consumers.forEach(
                consumer -> repeatUntilDone("replace the destination of " + consumer.name, consumer::isReceiving));
    }

    @Override
    public void keepBacklog() {
        forAllConsumers(MatrixConsumer::suspend);
    }

    @Override
    public void rollBack(Rollback rollback) {
        super.rollBack(rollback);
        consumers.forEach(MatrixConsumer::resume);
    }

    @Override
    public void readAll() {
        consumers.forEach(MatrixConsumer::resume); // the script may have failed before its rollback
        consumeUntil(MatrixConsumer::hasAll);
    }

    private void consumeUntil(Predicate<MatrixConsumer> isDone) {
        Random random = new Random(0);
        forAllConsumers(consumer -> repeatUntil(() -> isDone.test(consumer), PATIENCE, () -> consumer.take(random)));
    }

    private void forAllConsumers(Consumer<MatrixConsumer> action) {
        consumers.stream()
                .map(consumer -> CompletableFuture.runAsync(
                        () -> action.accept(consumer), task -> new Thread(task, "matrix-to-" + consumer.name).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Override
    public void close() throws IOException {
        super.close();
        nodes.close();
    }
}
