package io.holdfast.protocols.mqtt.wire;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.gateway.OutgoingBytes;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.SubscriberBacklog;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.DisconnectReason;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.netty.handler.codec.mqtt.MqttMessageType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the deliveries of a session to its MQTT client. Any thread. */
final class MqttOutput implements SessionListener {
    private static final Logger LOG = LoggerFactory.getLogger(MqttOutput.class);
    private static final byte[] EMPTY = {};

    private final CommandConnection connection;
    private final OutgoingBytes output;
    private final ReplyPackets replies;
    private final GatewayMetrics metrics;
    private final SysValues sys;
    private final BiConsumer<DisconnectReason, String> onEnd;
    private final AtomicBoolean hasDiscarded = new AtomicBoolean();

    /** @param onEnd runs on the event loop */
    MqttOutput(
            CommandConnection connection,
            ReplyPackets replies,
            MqttGateway.Shared shared,
            BiConsumer<DisconnectReason, String> onEnd) {
        this.connection = connection;
        this.output = connection.output();
        this.replies = replies;
        this.metrics = shared.metrics();
        this.sys = shared.sys();
        this.onEnd = onEnd;
    }

    @Override
    public Executor thread() {
        return connection.loop();
    }

    @Override
    public boolean deliverLive(ClientDelivery delivery) {
        byte[] packet = PublishPackets.of(delivery, replies.isV5());
        byte[] payload = PublishPackets.sharedPayload(delivery);
        if (!fits(packet.length + payload.length)) {
            return false;
        }
        if (payload.length == 0 ? output.message(EMPTY, EMPTY, packet) : output.message(packet, EMPTY, payload)) {
            metrics.messagesOut().inc();
            return true;
        }
        return !output.hasEnded();
    }

    /** MQTT demands that a larger message is discarded for this client, and gives no way to tell it. */
    private boolean fits(int packetBytes) {
        boolean fits = packetBytes <= replies.packetBytesMax();
        if (!fits && !hasDiscarded.getAndSet(true)) {
            LOG.warn(
                    "raise the Maximum Packet Size of the MQTT client at {}: it misses a message of {} bytes, and each further one above {}",
                    connection.socket().address(),
                    packetBytes,
                    replies.packetBytesMax());
        }
        return fits;
    }

    @Override
    public boolean deliver(ClientDelivery delivery) {
        byte[] packet = PublishPackets.of(delivery, replies.isV5());
        byte[] payload = PublishPackets.sharedPayload(delivery);
        if (!fits(packet.length + payload.length)) {
            return false;
        }
        if (payload.length == 0) {
            output.delivery(packet, packet.length);
        } else {
            output.delivery(packet, List.of(UnsafeByteOperations.unsafeWrap(payload)));
        }
        metrics.delivered(connection, 1);
        return true;
    }

    @Override
    public void release(int packetId) {
        output.answer(replies.step(MqttMessageType.PUBREL, packetId, ReasonCode.SUCCESS, null));
    }

    @Override
    public CompletableFuture<Void> whenRoom() {
        return output.whenRoom();
    }

    @Override
    public SubscriberBacklog backlog() {
        return output.backlog();
    }

    @Override
    public ConsumerConnection connection() {
        return connection.consumers();
    }

    @Override
    public List<LiveMessage> status() {
        return sys.now();
    }

    @Override
    public void end(DisconnectReason why, String message) {
        connection.execute(() -> onEnd.accept(why, message));
    }
}
