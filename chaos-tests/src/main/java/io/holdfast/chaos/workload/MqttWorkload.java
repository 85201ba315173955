package io.holdfast.chaos.workload;

import static io.netty.handler.codec.mqtt.MqttQoS.AT_LEAST_ONCE;
import static io.netty.handler.codec.mqtt.MqttQoS.AT_MOST_ONCE;
import static io.netty.handler.codec.mqtt.MqttQoS.EXACTLY_ONCE;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_3_1_1;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.Rollback;
import io.holdfast.chaos.workload.MqttSubscriber.Subscription;
import io.holdfast.client.TopicConfig;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Clients of MQTT 3.1.1 and 5 publish at QoS 1 and 2, to names with a home and without one. Others leave wills, receive everything, and
 * read retained messages. {@code MqttChecker} describes the history.
 */
public final class MqttWorkload extends Workload {
    private static final int PARTITIONS = 3;
    private static final List<String> RETAINED = List.of("mqtt/home/1", "mqtt/free/2");
    private static final long PAUSE_MS = 300;
    private static final int WILL_MS_MAX = 2_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** So long the subscribers listen for duplicates when they have everything. */
    private static final Duration LAST_WAIT = Duration.ofSeconds(3);

    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Subscription exact = subscription("exact", "mqtt/#", EXACTLY_ONCE);
    private final Subscription repeating = subscription("repeating", "mqtt/+/+", AT_LEAST_ONCE);
    private final Subscription shared = subscription("shared", "$share/workers/mqtt/#", AT_LEAST_ONCE);
    private final List<MqttSubscriber> subscribers = List.of(
            new MqttSubscriber(this, "exact", MQTT_5, exact),
            new MqttSubscriber(this, "repeating", MQTT_3_1_1, repeating),
            new MqttSubscriber(this, "shared-1", MQTT_5, shared),
            new MqttSubscriber(this, "shared-2", MQTT_3_1_1, shared));
    private final List<MqttPublisher> publishers = List.of(
            new MqttPublisher(this, "mqtt/home/1", AT_LEAST_ONCE, MQTT_5, true),
            new MqttPublisher(this, "mqtt/home/2", EXACTLY_ONCE, MQTT_3_1_1, false),
            new MqttPublisher(this, "mqtt/free/1", AT_LEAST_ONCE, MQTT_3_1_1, false),
            new MqttPublisher(this, "mqtt/free/2", EXACTLY_ONCE, MQTT_5, true),
            new MqttPublisher(this, "mqtt/free/3", AT_LEAST_ONCE, MQTT_3_1_1, false).givingUp());

    public MqttWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super("mqtt", environment, folder, beganNanos, seed);
    }

    private static Subscription subscription(String name, String filter, MqttQoS qos) {
        return new Subscription(name, filter, qos, ConcurrentHashMap.newKeySet());
    }

    @Override
    public void prepare() {
        createTopic(topic(), TopicConfig.builder().partitions(PARTITIONS).subjects(List.of("mqtt.home.>")));
        history().observe("mqtt-fencing", List.of());
        boolean isReady =
                repeat(subscribers, PATIENCE, () -> subscribers.stream().allMatch(MqttSubscriber::isSubscribed));
        if (!isReady) {
            throw new IllegalStateException("the subscriptions were not granted");
        }
    }

    @Override
    public void start() {
        subscribers.forEach(client -> startClient(client.id, client));
        publishers.forEach(client -> startClient(client.id, client));
        startClient("wills", this::leaveWill);
        startClient("retained", random -> {
            readRetained(RETAINED.get(random.nextInt(RETAINED.size())), random);
            pause(PAUSE_MS);
        });
    }

    void acknowledged(long process, String name, long value) {
        if (history().complete(process, Type.OK, "mqtt-publish", List.of(name, value))) {
            acknowledged.add(value);
        }
    }

    /** The connection ends without DISCONNECT, or with its node. So the CONNACK promises that the will is published. */
    private void leaveWill(Random random) {
        long value = nextValue();
        String name = "mqtt/will/" + value;
        ConnectBuilder request = cleanSession("will-" + value)
                .willFlag(true)
                .willQoS(EXACTLY_ONCE)
                .willTopic(name)
                .willMessage(value(value, 0, random));
        long process = history().newProcess();
        history().invoke(process, "mqtt-publish", List.of(name, value));
        try {
            MqttSocket socket = MqttClient.connectToAnyNode(this, request, random);
            acknowledged(process, name, value);
            pause(random.nextInt(WILL_MS_MAX));
            socket.close();
        } catch (IOException e) {
            history().complete(process, Type.INFO, "mqtt-publish", List.of(name, value), error(e));
            pause(MqttClient.BROKEN_MS);
        }
    }

    private static ConnectBuilder cleanSession(String id) {
        return MqttMessageBuilders.connect()
                .protocolVersion(MQTT_5)
                .clientId(id)
                .cleanSession(true);
    }

    /** @return whether a retained message has arrived */
    private boolean readRetained(String name, Random random) {
        long process = history().newProcess();
        history().invoke(process, "mqtt-retained", List.of(name));
        try (MqttSocket socket = MqttClient.connectToAnyNode(this, cleanSession("reader-" + process), random)) {
            MqttSubscriber.subscribe(socket, name, AT_MOST_ONCE);
            long deadline = System.nanoTime() + LAST_WAIT.toNanos();
            while (System.nanoTime() < deadline) {
                if (socket.poll() instanceof MqttPublishMessage message
                        && message.fixedHeader().isRetain()) {
                    long value = number(ByteBufUtil.getBytes(message.payload()));
                    history().complete(process, Type.OK, "mqtt-retained", List.of(name, value));
                    return true;
                }
            }
            throw new IOException("no retained message has arrived");
        } catch (IOException e) {
            history().complete(process, Type.FAIL, "mqtt-retained", List.of(name), error(e));
            return false;
        }
    }

    @Override
    public void rollBack(Rollback rollback) {
        super.rollBack(rollback);
        subscribers.forEach(MqttSubscriber::forgetPacketIds);
    }

    @Override
    public void readAll() {
        publishers.forEach(publisher -> repeat(List.of(publisher), PATIENCE, publisher::isIdle));
        List<Subscription> all = List.of(exact, repeating, shared);
        repeat(
                subscribers,
                PATIENCE,
                () -> all.stream().allMatch(one -> one.received().containsAll(acknowledged)));
        repeat(subscribers, LAST_WAIT, () -> false);
        for (String name : RETAINED) {
            if (!repeat(List.of(), PATIENCE, () -> readRetained(name, new Random()))) {
                throw new IllegalStateException("the retained message of " + name + " cannot be read");
            }
        }
        history().observe("mqtt-end", all.stream().map(Subscription::name).toList());
    }

    /**
     * Lets the clients work in turns, and closes their connections.
     *
     * @return whether the condition became true in time
     */
    private static boolean repeat(List<? extends MqttClient> clients, Duration limit, BooleanSupplier isDone) {
        try {
            return repeatUntil(isDone, limit, () -> clients.forEach(client -> client.take(nothingRare())));
        } finally {
            clients.forEach(MqttClient::close);
        }
    }
}
