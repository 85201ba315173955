package io.holdfast.protocols.mqtt.wire;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.wire.SentProperties.Place;
import io.holdfast.subject.Subject;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Handles the messages that one MQTT client publishes. On the event loop. */
final class PublishHandler {
    /** The receive maximum of a node. As in Mosquitto, only QoS 2 of version 5 can exceed it. Other messages wait, because MQTT.js ignores it. */
    static final int IN_FLIGHT_MAX = 1_024;

    private final MqttContext context;
    private final MqttTopicNames names = new MqttTopicNames();

    // Only in version 5.
    private final Set<Integer> uncompleted = new HashSet<>();

    PublishHandler(MqttContext context) {
        this.context = context;
    }

    void publish(MqttPublishMessage packet) {
        Qos qos = Qos.of(packet.fixedHeader().qosLevel().value());
        int packetId = packet.variableHeader().packetId();
        if (qos == Qos.AT_MOST_ONCE && packet.fixedHeader().isDup()) {
            throw MqttError.malformed("a message with QoS 0 cannot be a duplicate");
        }
        SentProperties properties = Place.PUBLISH.read(packet.variableHeader().properties());
        String name = names.resolve(packet.variableHeader().topicName(), properties);
        begin(qos, packetId);
        Subject subject;
        try {
            subject = names.subject(name);
        } catch (MqttError e) {
            if (qos == Qos.AT_MOST_ONCE || !context.replies.isV5()) {
                throw e;
            }
            context.replyQueue.next(() -> answer(qos, packetId, e.code, e.detail));
            return;
        }
        LiveMessage message = properties.toMessage(subject, ByteBufUtil.getBytes(packet.payload()));
        Publication publication =
                new Publication(message, qos, packet.fixedHeader().isRetain());
        context.metrics.published(context.connection, 1);
        switch (qos) {
            case AT_MOST_ONCE -> context.session.publish(publication);
            case AT_LEAST_ONCE -> answerWhenStored(qos, packetId, context.session.store(publication));
            case EXACTLY_ONCE -> answerWhenStored(qos, packetId, context.session.storeOnce(packetId, publication));
        }
        CompletableFuture<Void> pause = context.isEnding() ? null : context.session.pause();
        if (pause != null) {
            context.connection.holdUntil(pause, message.record().sizeInBytes());
            context.connection.pauseUntil(pause);
        }
    }

    private void begin(Qos qos, int packetId) {
        if (qos != Qos.EXACTLY_ONCE || !context.replies.isV5()) {
            return;
        }
        uncompleted.add(packetId);
        if (uncompleted.size() > IN_FLIGHT_MAX) {
            throw new MqttError(
                    ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                    "wait for answers: at most " + IN_FLIGHT_MAX + " messages may be in flight");
        }
    }

    /** Before version 5 an answer cannot refuse, and an acknowledgement would say that the message is stored. */
    private void answerWhenStored(Qos qos, int packetId, CompletableFuture<Void> stored) {
        context.replyQueue.after(stored, refusal -> {
            if (refusal == null) {
                answer(qos, packetId, ReasonCode.SUCCESS, null);
                return;
            }
            ReasonCode code = context.replies.isV5() ? ReasonCode.ofAnswer(refusal) : null;
            if (code == null) {
                context.failInsteadOfAnswer(refusal);
            } else {
                answer(qos, packetId, code, refusal.message());
            }
        });
    }

    private void answer(Qos qos, int packetId, ReasonCode code, @Nullable String problem) {
        if (qos == Qos.AT_LEAST_ONCE) {
            context.send(context.replies.step(MqttMessageType.PUBACK, packetId, code, problem));
            return;
        }
        if (code != ReasonCode.SUCCESS) {
            uncompleted.remove(packetId);
        }
        context.send(context.replies.step(MqttMessageType.PUBREC, packetId, code, problem));
    }

    void release(int packetId) {
        CompletableFuture<Boolean> released = context.session.release(packetId);
        context.replyQueue.after(released, refusal -> {
            if (refusal != null) {
                context.failInsteadOfAnswer(refusal);
                return;
            }
            uncompleted.remove(packetId);
            // A client that resumes repeats a release whose answer was lost. It would report a failure as a lost
            // message.
            ReasonCode code = released.join() || context.session.isResumed()
                    ? ReasonCode.SUCCESS
                    : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND;
            context.send(context.replies.step(MqttMessageType.PUBCOMP, packetId, code, null));
        });
    }
}
