package io.holdfast.chaos.workload;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Subscribes once, and relies on its session after that. It vanishes now and then, before or after an acknowledgement. */
final class MqttSubscriber extends MqttClient {
    private static final int VANISH_ONE_IN = 400;
    private static final int PACKETS_PER_STEP_MAX = 500;

    private final Subscription subscription;
    /** Packet ids of QoS 2 between PUBLISH and PUBREL. As the standard says, another PUBLISH with such an id is no new message. */
    private final Set<Integer> unreleased = ConcurrentHashMap.newKeySet();

    private boolean isSubscribed;

    /**
     * @param name in the history
     * @param received the values that its subscribers have got; thread-safe
     */
    record Subscription(String name, String filter, MqttQoS qos, Set<Long> received) {}

    MqttSubscriber(MqttWorkload workload, String id, MqttVersion version, Subscription subscription) {
        super(workload, id, version);
        this.subscription = subscription;
    }

    /** After a rollback, the server cannot know which ids it has used. Any thread. */
    void forgetPacketIds() {
        unreleased.clear();
    }

    boolean isSubscribed() {
        return isSubscribed;
    }

    @Override
    void resume(MqttSocket opened) throws IOException {
        if (!isSubscribed) {
            subscribe(opened, subscription.filter(), subscription.qos());
            isSubscribed = true;
        }
    }

    static void subscribe(MqttSocket open, String filter, MqttQoS qos) throws IOException {
        open.send(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(qos, filter)
                .build());
        MqttMessage answer = open.await();
        if (!(answer instanceof MqttSubAckMessage granted
                && granted.payload().reasonCodes().equals(List.of(qos.value())))) {
            throw new IOException("the subscription was not granted: " + answer);
        }
    }

    @Override
    void work(MqttSocket open, Random random) throws IOException {
        for (int taken = 0; taken < PACKETS_PER_STEP_MAX; taken++) {
            MqttMessage packet = open.poll();
            if (packet == null) {
                return;
            }
            handle(open, packet, random);
        }
    }

    private void handle(MqttSocket open, MqttMessage packet, Random random) throws IOException {
        vanishRarely(random);
        if (packet instanceof MqttPublishMessage message) {
            received(open, message, random);
        } else {
            unreleased.remove(packetId(packet));
            vanishRarely(random);
            open.send(MqttMessageType.PUBCOMP, packetId(packet));
        }
    }

    private void received(MqttSocket open, MqttPublishMessage message, Random random) throws IOException {
        int packetId = message.variableHeader().packetId();
        MqttQoS qos = message.fixedHeader().qosLevel();
        if (qos != MqttQoS.EXACTLY_ONCE || unreleased.add(packetId)) {
            long value = Workload.number(ByteBufUtil.getBytes(message.payload()));
            String name = message.variableHeader().topicName();
            workload.history().observe("mqtt-receive", List.of(subscription.name(), name, value, qos.value()));
            subscription.received().add(value);
        }
        vanishRarely(random);
        open.send(qos == MqttQoS.EXACTLY_ONCE ? MqttMessageType.PUBREC : MqttMessageType.PUBACK, packetId);
    }

    private static void vanishRarely(Random random) throws IOException {
        if (random.nextInt(VANISH_ONE_IN) == 0) {
            throw new IOException("vanished");
        }
    }
}
