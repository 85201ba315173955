package io.holdfast.chaos.workload;

import io.holdfast.chaos.history.Event.Type;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * The only publisher of a topic name. It has several rising values in flight, with packet ids that start at 1 each time. It repeats
 * them on each new connection until they are complete.
 */
final class MqttPublisher extends MqttClient {
    private static final int BATCH_MAX = 10;
    private static final int VANISH_ONE_IN = 60;
    private static final int LARGE_ONE_IN = 8;
    private static final int LARGE_BYTES = 20_000;
    private static final long PAUSE_MS = 160;
    /** Between two messages, so that a node stores them in different batches. */
    private static final long GAP_MS = 5;
    /** For new messages of QoS 1. Shorter than pauses and cuts, so that the former node continues after the reconnection. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final String name;
    private final MqttQoS qos;
    private final boolean retains;
    /** By packet id: without PUBACK or PUBREC. */
    private final Map<Integer, Sent> unanswered = new LinkedHashMap<>();
    /** Packet ids with PUBREC, and without PUBCOMP. */
    private final Set<Integer> released = new LinkedHashSet<>();

    private boolean givesUp;
    private boolean isImpatient;

    private record Sent(long process, long value, byte[] payload, long beganNanos) {}

    MqttPublisher(MqttWorkload workload, String name, MqttQoS qos, MqttVersion version, boolean retains) {
        super(workload, "to-" + name.replace('/', '-'), version);
        this.name = name;
        this.qos = qos;
        this.retains = retains;
    }

    /** For QoS 1: it leaves unanswered messages in doubt, as a client without a stored session does. */
    MqttPublisher givingUp() {
        givesUp = true;
        return this;
    }

    @Override
    void resume(MqttSocket opened) throws IOException {
        for (int packetId : released) {
            opened.send(MqttMessageType.PUBREL, packetId);
        }
        sendUnanswered(opened, true);
    }

    @Override
    void work(MqttSocket open, Random random) throws IOException {
        if (isIdle()) {
            Workload.pause(PAUSE_MS);
            makeBatch(random);
            sendUnanswered(open, false);
        } else if (random.nextInt(VANISH_ONE_IN) == 0) {
            throw new IOException("vanished");
        } else {
            answered(open, isImpatient ? open.await(PATIENCE) : open.await());
        }
    }

    private void makeBatch(Random random) {
        int size = 1 + random.nextInt(BATCH_MAX);
        for (int packetId = 1; packetId <= size; packetId++) {
            long value = workload.nextValue();
            int bytes = random.nextInt(LARGE_ONE_IN) == 0 ? random.nextInt(LARGE_BYTES) : 0;
            Sent sent = new Sent(
                    workload.history().newProcess(), value, Workload.value(value, bytes, random), System.nanoTime());
            workload.history().invoke(sent.process(), "mqtt-publish", asked(sent));
            unanswered.put(packetId, sent);
        }
    }

    private List<Object> asked(Sent sent) {
        return List.of(name, sent.value());
    }

    private void sendUnanswered(MqttSocket open, boolean isRepeated) throws IOException {
        isImpatient = !isRepeated && qos == MqttQoS.AT_LEAST_ONCE;
        for (Map.Entry<Integer, Sent> entry : unanswered.entrySet()) {
            open.send(new MqttPublishMessage(
                    new MqttFixedHeader(MqttMessageType.PUBLISH, isRepeated, qos, retains, 0),
                    new MqttPublishVariableHeader(name, entry.getKey()),
                    Unpooled.wrappedBuffer(entry.getValue().payload())));
            Workload.pause(GAP_MS);
        }
    }

    private void answered(MqttSocket open, MqttMessage answer) throws IOException {
        int packetId = packetId(answer);
        MqttMessageType type = answer.fixedHeader().messageType();
        if (type == MqttMessageType.PUBCOMP) {
            released.remove(packetId);
            return;
        }
        Sent sent = unanswered.remove(packetId);
        if (sent == null) {
            throw new IllegalStateException(id + " got an answer without a question: " + answer);
        }
        if (answer.variableHeader() instanceof MqttPubReplyMessageVariableHeader reply && reply.reasonCode() < 0) {
            doubt(sent, "reason code " + Byte.toUnsignedInt(reply.reasonCode()));
            return;
        }
        workload.acknowledged(sent.process(), name, sent.value());
        workload.succeeded(sent.beganNanos());
        if (type == MqttMessageType.PUBREC) {
            released.add(packetId);
            open.send(MqttMessageType.PUBREL, packetId);
        }
    }

    @Override
    void broke(IOException cause) {
        if (givesUp) {
            unanswered.values().forEach(sent -> doubt(sent, cause.toString()));
            unanswered.clear();
        }
    }

    private void doubt(Sent sent, String reason) {
        workload.history().complete(sent.process(), Type.INFO, "mqtt-publish", asked(sent), Map.of("error", reason));
    }

    /** Whether each message is complete. A server may hold one of QoS 2 back until then. */
    boolean isIdle() {
        return unanswered.isEmpty() && released.isEmpty();
    }
}
