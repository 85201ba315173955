package io.holdfast.cli;

import static io.netty.handler.codec.mqtt.MqttQoS.AT_LEAST_ONCE;
import static io.netty.handler.codec.mqtt.MqttQoS.EXACTLY_ONCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.RetainedMessage;
import io.holdfast.client.SessionDescription;
import io.holdfast.client.SessionDescription.Filter;
import io.holdfast.client.TopicConfig;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.util.List;

/**
 * Sessions and retained messages of MQTT, written in two parts: one for a checkpoint, and one for the log after it. Nothing of it expires,
 * because a fixture gets old.
 */
record StoredSessions(HoldfastClient client, String host) {
    private static final int NEVER = -1;
    private static final int UNRELEASED_ID = 9;
    private static final byte WITH_WILL = 0x04;
    private static final String POWER = "meters/1/power";

    /** The display has acknowledged one message, and has the next one in flight. Its will waits. */
    void writeFirst() throws IOException {
        client.topics()
                .create(
                        "meters",
                        TopicConfig.builder().partitions(1).subjects("meters.>").build());
        try (MqttWire display = new MqttWire(host);
                MqttWire meter = new MqttWire(host)) {
            display.ask(connect("display")
                    .willFlag(true)
                    .willTopic("meters/display")
                    .willMessage("gone".getBytes(UTF_8))
                    .willProperties(property(MqttProperties.WILL_DELAY_INTERVAL, NEVER))
                    .build());
            display.ask(MqttMessageBuilders.subscribe()
                    .messageId(1)
                    .properties(property(MqttProperties.SUBSCRIPTION_IDENTIFIER, 7))
                    .addSubscription(EXACTLY_ONCE, "meters/+/power")
                    .addSubscription(AT_LEAST_ONCE, "$share/billing/meters/+/bill")
                    .build());
            meter.ask(connect("meter").build());
            store(meter, message("meters/1/state", "on", AT_LEAST_ONCE).retained(true));
            store(meter, message(POWER, "acknowledged", AT_LEAST_ONCE));
            int packetId =
                    ((MqttPublishMessage) display.next()).variableHeader().packetId();
            display.send(MqttMessageBuilders.pubAck().packetId(packetId).build());
            store(meter, message(POWER, "in flight", AT_LEAST_ONCE));
            display.next();
            display.leave(MqttMessageBuilders.disconnect().reasonCode(WITH_WILL).build());
            meter.leave(MqttMessageBuilders.disconnect().build());
        }
    }

    /** Two messages wait for the display. The meter has not released one of them. */
    void writeSecond() throws IOException {
        try (MqttWire meter = new MqttWire(host)) {
            meter.ask(connect("meter").build());
            store(meter, message("meters/1/bill", "shared", AT_LEAST_ONCE));
            store(meter, message("meters/v1.2/state", "off", AT_LEAST_ONCE).retained(true));
            store(meter, unreleased());
            meter.leave(MqttMessageBuilders.disconnect().build());
        }
    }

    /** Checks what a backup contains too. */
    void assertSessionsContinue() throws IOException {
        assertThat(client.retained().list(">", "", 0).messages())
                .extracting(
                        RetainedMessage::path, retained -> retained.message().text())
                .containsExactly(tuple("meters/1/state", "on"), tuple("meters/v1.2/state", "off"));
        SessionDescription stored = client.sessions().describe("display");
        assertThat(stored.status().expiry()).isNull();
        assertThat(stored.subscriptions())
                .extracting(Filter::name, Filter::qos, Filter::id)
                .containsExactlyInAnyOrder(tuple("meters/+/power", 2, 7), tuple("$share/billing/meters/+/bill", 1, 7));
        try (MqttWire meter = new MqttWire(host);
                MqttWire display = new MqttWire(host)) {
            resume(meter, "meter");
            store(meter, unreleased());
            store(meter, message(POWER, "new", AT_LEAST_ONCE));
            assertThat(StoredState.values(client, "meters"))
                    .containsExactly("on", "acknowledged", "in flight", "shared", "off", "unreleased", "new");

            resume(display, "display");

            assertThat(List.of(display.next(), display.next(), display.next(), display.next()))
                    .map(packet -> ((MqttPublishMessage) packet).payload().toString(UTF_8))
                    .containsSubsequence("in flight", "unreleased", "new")
                    .contains("shared");
        }
    }

    static MqttMessageBuilders.ConnectBuilder connect(String clientId) {
        return MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId(clientId)
                .properties(property(MqttProperties.SESSION_EXPIRY_INTERVAL, NEVER));
    }

    private static void resume(MqttWire wire, String clientId) throws IOException {
        MqttConnAckMessage answer =
                (MqttConnAckMessage) wire.ask(connect(clientId).build());
        assertThat(answer.variableHeader().isSessionPresent()).as("%s", answer).isTrue();
    }

    static MqttProperties property(int id, int value) {
        MqttProperties properties = new MqttProperties();
        properties.add(new IntegerProperty(id, value));
        return properties;
    }

    private static MqttMessageBuilders.PublishBuilder unreleased() {
        return message(POWER, "unreleased", EXACTLY_ONCE).messageId(UNRELEASED_ID);
    }

    static MqttMessageBuilders.PublishBuilder message(String name, String text, MqttQoS qos) {
        return MqttMessageBuilders.publish()
                .topicName(name)
                .qos(qos)
                .messageId(1)
                .payload(Unpooled.copiedBuffer(text, UTF_8));
    }

    static void store(MqttWire wire, MqttMessageBuilders.PublishBuilder message) throws IOException {
        MqttMessage answer = wire.ask(message.build());
        assertThat(answer.variableHeader())
                .isInstanceOfSatisfying(
                        MqttPubReplyMessageVariableHeader.class,
                        header -> assertThat(header.reasonCode()).isZero());
    }
}
