package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A connection that sends and receives packets of MQTT. It keeps itself alive, and knows nothing of sessions: the workload decides what
 * to acknowledge and what to repeat. One thread uses it.
 */
final class MqttSocket implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PING_INTERVAL = Duration.ofSeconds(2);
    private static final int KEEP_ALIVE_SECONDS = 8;
    private static final int POLL_MS = 50;
    private static final int PACKET_BYTES_MAX = 1 << 20;

    private final ClientConnection socket;
    private final EmbeddedChannel codec = new EmbeddedChannel(new MqttDecoder(PACKET_BYTES_MAX), MqttEncoder.INSTANCE);
    private final byte[] buffer = new byte[16_384];
    private long heardNanos = System.nanoTime();
    private long pingedNanos = System.nanoTime();
    private boolean isSessionPresent;

    private MqttSocket(ClientConnection socket) {
        this.socket = socket;
    }

    /** Returns when the node has accepted the connection. */
    static MqttSocket connect(Environment environment, int node, ConnectBuilder request) throws IOException {
        SSLContext tls = WorkloadTls.context(environment);
        MqttSocket opened = new MqttSocket(new ClientConnection(environment.mqttAddress(node), TIMEOUT));
        try {
            opened.logIn(tls, request);
            return opened;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    private void logIn(@Nullable SSLContext tls, ConnectBuilder request) throws IOException {
        if (tls != null) {
            socket.startTls(tls.getSocketFactory());
        }
        send(request.keepAlive(KEEP_ALIVE_SECONDS).build());
        MqttConnAckMessage answer = (MqttConnAckMessage) await();
        if (answer.variableHeader().connectReturnCode() != MqttConnectReturnCode.CONNECTION_ACCEPTED) {
            throw new IOException("refused: " + answer.variableHeader().connectReturnCode());
        }
        isSessionPresent = answer.variableHeader().isSessionPresent();
    }

    boolean isSessionPresent() {
        return isSessionPresent;
    }

    void send(MqttMessage packet) throws IOException {
        codec.writeOutbound(packet);
        ByteBuf encoded = codec.readOutbound();
        byte[] bytes = ByteBufUtil.getBytes(encoded);
        encoded.release();
        socket.write(bytes);
    }

    /** Sends a PUBACK, PUBREC, PUBREL or PUBCOMP. */
    void send(MqttMessageType type, int packetId) throws IOException {
        MqttQoS flags = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        send(new MqttMessage(
                new MqttFixedHeader(type, false, flags, false, 0), MqttMessageIdVariableHeader.from(packetId)));
    }

    /** The next packet. Fails if none arrives in time. */
    MqttMessage await() throws IOException {
        return await(TIMEOUT);
    }

    MqttMessage await(Duration patience) throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (System.nanoTime() < deadline) {
            MqttMessage packet = poll();
            if (packet != null) {
                return packet;
            }
        }
        throw new SocketTimeoutException("no answer");
    }

    /** The next packet, if one arrives soon. It needs no release. */
    @Nullable
    MqttMessage poll() throws IOException {
        if (System.nanoTime() - pingedNanos > PING_INTERVAL.toNanos()) {
            pingedNanos = System.nanoTime();
            send(MqttMessage.PINGREQ);
        }
        if (codec.inboundMessages().isEmpty()) {
            read();
        }
        MqttMessage packet = codec.readInbound();
        if (packet == null) {
            return null;
        }
        if (packet.decoderResult().isFailure()) {
            throw new AssertionError(
                    "the node sent a malformed packet", packet.decoderResult().cause());
        }
        return switch (packet.fixedHeader().messageType()) {
            case PINGRESP -> null;
            case DISCONNECT -> throw new IOException("disconnected: " + packet.variableHeader());
            case PUBLISH -> onHeap((MqttPublishMessage) packet);
            default -> packet;
        };
    }

    private void read() throws IOException {
        try {
            int length = socket.read(buffer, POLL_MS);
            if (length < 0) {
                throw new EOFException("the node has closed the connection");
            }
            heardNanos = System.nanoTime();
            codec.writeInbound(Unpooled.copiedBuffer(buffer, 0, length));
        } catch (SocketTimeoutException e) {
            if (System.nanoTime() - heardNanos > TIMEOUT.toNanos()) {
                throw e;
            }
        }
    }

    private static MqttPublishMessage onHeap(MqttPublishMessage packet) {
        MqttPublishMessage copy = packet.replace(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(packet.payload())));
        packet.release();
        return copy;
    }

    /** Sends no DISCONNECT. */
    @Override
    public void close() {
        codec.finishAndReleaseAll();
        try {
            socket.close();
        } catch (IOException e) {
            // The connection was broken already.
        }
    }
}
