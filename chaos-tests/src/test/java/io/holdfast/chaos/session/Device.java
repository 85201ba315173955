package io.holdfast.chaos.session;

import static io.netty.handler.codec.mqtt.MqttMessageType.CONNACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.DISCONNECT;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBCOMP;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBLISH;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREL;
import static io.netty.handler.codec.mqtt.MqttMessageType.SUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.UNSUBACK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.net.HostAndPort;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;

/** A client of MQTT 5 that sends and acknowledges only what its test says. A message is written as {@code a/b=value}. One thread. */
public final class Device implements AutoCloseable {
    /** An option of a subscription, besides its QoS. */
    static final int NO_LOCAL = 4;

    /** The reason code of CONNACK. */
    final int code;

    final boolean isResumed;
    private final Socket socket;
    private final EmbeddedChannel codec = new EmbeddedChannel(new MqttDecoder(2 << 20), MqttEncoder.INSTANCE);
    /** Messages that have come before an awaited answer. */
    private final Deque<Received> early = new ArrayDeque<>();

    private int lastPacketId;

    public record Received(
            String text, int qos, int packetId, boolean isRepeated, boolean retain, MqttProperties properties) {
        List<Integer> ids() {
            return properties.getProperties(MqttProperties.SUBSCRIPTION_IDENTIFIER).stream()
                    .map(id -> (Integer) id.value())
                    .sorted()
                    .toList();
        }

        @Override
        public String toString() {
            return text + (retain ? " retained" : "");
        }
    }

    /** Without keep-alive. */
    public static ConnectBuilder named(String clientId, int expirySeconds) {
        return named(clientId, expirySeconds, 100);
    }

    static ConnectBuilder named(String clientId, int expirySeconds, int receiveMax) {
        MqttProperties properties = property(MqttProperties.SESSION_EXPIRY_INTERVAL, expirySeconds);
        properties.add(new IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, receiveMax));
        return MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId(clientId)
                .properties(properties);
    }

    public static ConnectBuilder withWill(ConnectBuilder connect, String topic, String value, int delaySeconds) {
        return connect.willFlag(true)
                .willQoS(MqttQoS.AT_LEAST_ONCE)
                .willTopic(topic)
                .willMessage(value.getBytes(UTF_8))
                .willProperties(property(MqttProperties.WILL_DELAY_INTERVAL, delaySeconds));
    }

    private static MqttProperties property(int id, int value) {
        MqttProperties properties = new MqttProperties();
        properties.add(new IntegerProperty(id, value));
        return properties;
    }

    /** Connects to the first node of a secured cluster. */
    static Device logIn(EmbeddedCluster cluster, ConnectBuilder connect, String user, String password)
            throws IOException {
        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(cluster.certificates().resolve("ca.crt").toFile())
                .build();
        return new Device(
                tls.context().getSocketFactory(),
                cluster.mqttAddress(1),
                connect.username(user).password(password.getBytes(UTF_8)));
    }

    public Device(String address, ConnectBuilder connect) throws IOException {
        this(SocketFactory.getDefault(), address, connect);
    }

    private Device(SocketFactory sockets, String address, ConnectBuilder connect) throws IOException {
        HostAndPort to = HostAndPort.fromString(address);
        socket = sockets.createSocket(to.getHost(), to.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) RunningCluster.PATIENCE.toMillis());
        send(connect.build());
        MqttConnAckMessage answer = (MqttConnAckMessage) await(CONNACK);
        code = answer.variableHeader().connectReturnCode().byteValue() & 0xFF;
        isResumed = answer.variableHeader().isSessionPresent();
    }

    /** Fails if the node has refused the connection. */
    public Device accepted() {
        assertThat(code).as("the reason code of CONNACK").isZero();
        return this;
    }

    // ---- subscribing

    /** Returns the granted QoS, or the reason of a refusal. */
    public int subscribe(String filter, int options) throws IOException {
        return subscribe(List.of(filter), options, 0).get(0);
    }

    /** @param id 0 for none */
    List<Integer> subscribe(List<String> filters, int options, int id) throws IOException {
        MqttSubscriptionOption option = new MqttSubscriptionOption(
                MqttQoS.valueOf(options & 3),
                (options & NO_LOCAL) != 0,
                false,
                RetainedHandlingPolicy.SEND_AT_SUBSCRIBE);
        MqttMessageBuilders.SubscribeBuilder packet = MqttMessageBuilders.subscribe()
                .messageId(++lastPacketId)
                .properties(
                        id == 0 ? MqttProperties.NO_PROPERTIES : property(MqttProperties.SUBSCRIPTION_IDENTIFIER, id));
        filters.forEach(filter -> packet.addSubscription(filter, option));
        send(packet.build());
        return ((MqttSubAckMessage) await(SUBACK)).payload().reasonCodes();
    }

    /** Returns the reason codes. */
    List<Integer> unsubscribe(List<String> filters) throws IOException {
        MqttMessageBuilders.UnsubscribeBuilder packet =
                MqttMessageBuilders.unsubscribe().messageId(++lastPacketId);
        filters.forEach(packet::addTopicFilter);
        send(packet.build());
        return Lists.transform(
                ((MqttUnsubAckMessage) await(UNSUBACK)).payload().unsubscribeReasonCodes(), Short::intValue);
    }

    // ---- publishing

    /** Returns when the node has acknowledged all. */
    public void publish(int qos, String... messages) throws IOException {
        publish(qos, false, List.of(messages));
    }

    public void publish(int qos, boolean retain, List<String> messages) throws IOException {
        for (List<String> some : Lists.partition(messages, 20)) {
            int first = lastPacketId + 1;
            for (String message : some) {
                send(++lastPacketId, qos, retain, message, MqttProperties.NO_PROPERTIES);
            }
            for (int id = first; qos > 0 && id <= lastPacketId; id++) {
                assertThat(code(await(qos == 1 ? PUBACK : PUBREC))).isZero();
            }
            for (int id = first; qos == 2 && id <= lastPacketId; id++) {
                release(id);
            }
        }
    }

    /** Sends all at once, each with the next of the levels of QoS. Returns when the node has acknowledged all. */
    void publishMixed(List<Integer> levels, List<String> messages) throws IOException {
        for (int i = 0; i < messages.size(); i++) {
            send(++lastPacketId, levels.get(i % levels.size()), false, messages.get(i), MqttProperties.NO_PROPERTIES);
        }
        for (int i = 0; i < messages.size(); i++) {
            int qos = levels.get(i % levels.size());
            if (qos > 0) {
                assertThat(code(await(qos == 1 ? PUBACK : PUBREC))).isZero();
            }
        }
    }

    /** At QoS 1. Returns the reason code. */
    public int tryToPublish(String message, boolean retain, MqttProperties properties) throws IOException {
        send(++lastPacketId, 1, retain, message, properties);
        return code(await(PUBACK));
    }

    /** Sends a message at QoS 2, and does not wait. */
    void offer(int packetId, String message) throws IOException {
        send(packetId, 2, false, message, MqttProperties.NO_PROPERTIES);
    }

    /** The reason code of the next answer, a PUBREC. */
    int received() throws IOException {
        return code(await(PUBREC));
    }

    /** The first step of QoS 2. Returns the reason code. */
    int handOver(int packetId, String message) throws IOException {
        offer(packetId, message);
        return received();
    }

    void release(int packetId) throws IOException {
        send(PUBREL, packetId);
        await(PUBCOMP);
    }

    private static int code(MqttMessage answer) {
        return answer.variableHeader() instanceof MqttPubReplyMessageVariableHeader reply
                ? reply.reasonCode() & 0xFF
                : 0;
    }

    // ---- receiving

    /** The next message, which it does not acknowledge. */
    public Received next() throws IOException {
        return early.isEmpty() ? message(expect(read(), PUBLISH)) : early.remove();
    }

    /** The next messages, which it acknowledges. */
    public List<String> take(int count) throws IOException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            Received message = next();
            acknowledge(message);
            texts.add(message.text);
        }
        return texts;
    }

    void acknowledge(Received message) throws IOException {
        if (message.qos == 1) {
            send(PUBACK, message.packetId);
        } else if (message.qos == 2) {
            receive(message);
            send(PUBCOMP, message.packetId);
        }
    }

    /** The first step of QoS 2. */
    void receive(Received message) throws IOException {
        send(PUBREC, message.packetId);
        assertThat(awaitRelease()).isEqualTo(message.packetId);
    }

    int awaitRelease() throws IOException {
        return ((MqttMessageIdVariableHeader) await(PUBREL).variableHeader()).messageId();
    }

    // ---- ending

    /** The reason code of the next answer, a DISCONNECT. */
    int ended() throws IOException {
        return ((MqttReasonCodeAndPropertiesVariableHeader) await(DISCONNECT).variableHeader()).reasonCode() & 0xFF;
    }

    /** Drops the will, and closes. */
    public void leave() throws IOException {
        send(MqttMessageBuilders.disconnect().build());
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        close();
    }

    /** Sends no DISCONNECT. Returns when the node has read all before. */
    @Override
    public void close() throws IOException {
        if (socket.isClosed()) {
            return;
        }
        codec.finishAndReleaseAll();
        try (socket) {
            socket.shutdownOutput();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException | SSLException e) {
            // The node has closed the connection first.
        }
    }

    // ---- packets

    private void send(int packetId, int qos, boolean retain, String message, MqttProperties properties)
            throws IOException {
        int equals = message.indexOf('=');
        send(MqttMessageBuilders.publish()
                .topicName(message.substring(0, equals))
                .qos(MqttQoS.valueOf(qos))
                .retained(retain)
                .messageId(packetId)
                .properties(properties)
                .payload(Unpooled.copiedBuffer(message.substring(equals + 1), UTF_8))
                .build());
    }

    private void send(MqttMessageType step, int packetId) throws IOException {
        MqttQoS flags = step == PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        send(new MqttMessage(
                new MqttFixedHeader(step, false, flags, false, 0), MqttMessageIdVariableHeader.from(packetId)));
    }

    private void send(MqttMessage packet) throws IOException {
        codec.writeOutbound(packet);
        ByteBuf encoded = codec.readOutbound();
        byte[] bytes = ByteBufUtil.getBytes(encoded);
        encoded.release();
        socket.getOutputStream().write(bytes);
    }

    private MqttMessage await(MqttMessageType type) throws IOException {
        MqttMessage packet = read();
        for (; packet instanceof MqttPublishMessage; packet = read()) {
            early.add(message(packet));
        }
        return expect(packet, type);
    }

    private static MqttMessage expect(MqttMessage packet, MqttMessageType type) {
        assertThat(packet.fixedHeader().messageType()).as("%s", packet).isEqualTo(type);
        return packet;
    }

    private static Received message(MqttMessage packet) {
        MqttPublishMessage message = (MqttPublishMessage) packet;
        MqttFixedHeader flags = message.fixedHeader();
        String text =
                message.variableHeader().topicName() + "=" + message.payload().toString(UTF_8);
        message.release();
        return new Received(
                text,
                flags.qosLevel().value(),
                message.variableHeader().packetId(),
                flags.isDup(),
                flags.isRetain(),
                message.variableHeader().properties());
    }

    private MqttMessage read() throws IOException {
        while (codec.inboundMessages().isEmpty()) {
            byte[] bytes = new byte[16 << 10];
            int length = socket.getInputStream().read(bytes);
            if (length < 0) {
                throw new EOFException("the node has closed the connection");
            }
            codec.writeInbound(Unpooled.wrappedBuffer(bytes, 0, length));
        }
        return codec.readInbound();
    }
}
