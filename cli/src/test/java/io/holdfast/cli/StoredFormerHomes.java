package io.holdfast.cli;

import static io.netty.handler.codec.mqtt.MqttQoS.AT_LEAST_ONCE;
import static io.netty.handler.codec.mqtt.MqttQoS.AT_MOST_ONCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.TopicConfig;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.util.List;

/** From level 3 on, messages that wait in a former home and in the next log, for a subscription that was lowered to QoS 0. */
record StoredFormerHomes(int level, HoldfastClient client, String host) {
    private static final String NAME = "valves/1";

    void write() throws IOException {
        if (level < 3) {
            return;
        }
        client.topics()
                .create(
                        "valves",
                        TopicConfig.builder().partitions(1).subjects("valves.>").build());
        MqttProperties properties = StoredSessions.property(MqttProperties.SESSION_EXPIRY_INTERVAL, -1);
        properties.add(new MqttProperties.IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, 1));
        try (MqttWire valve = new MqttWire(host);
                MqttWire plant = new MqttWire(host)) {
            valve.ask(StoredSessions.connect("valve").properties(properties).build());
            subscribe(valve, AT_LEAST_ONCE);
            plant.ask(StoredSessions.connect("plant").build());
            StoredSessions.store(plant, StoredSessions.message(NAME, "in flight", AT_LEAST_ONCE));
            valve.next();
            StoredSessions.store(plant, StoredSessions.message(NAME, "before", AT_LEAST_ONCE));
            client.topics().update("valves", config -> config.subjects(List.of()));
            StoredSessions.store(plant, StoredSessions.message(NAME, "after", AT_LEAST_ONCE));
            subscribe(valve, AT_MOST_ONCE);
            valve.leave(MqttMessageBuilders.disconnect().build());
            plant.leave(MqttMessageBuilders.disconnect().build());
        }
    }

    private static void subscribe(MqttWire wire, MqttQoS qos) throws IOException {
        wire.ask(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(qos, NAME)
                .build());
    }

    void assertKept() throws IOException {
        if (level < 3) {
            return;
        }
        try (MqttWire valve = new MqttWire(host)) {
            valve.ask(StoredSessions.connect("valve").build());
            assertThat(List.of(valve.next(), valve.next(), valve.next()))
                    .map(packet -> ((MqttPublishMessage) packet).payload().toString(UTF_8))
                    .containsExactly("in flight", "before", "after");
        }
    }
}
