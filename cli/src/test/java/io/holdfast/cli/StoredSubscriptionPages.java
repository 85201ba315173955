package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** From level 3 on, a session of MQTT whose subscriptions fill several pages. */
record StoredSubscriptionPages(int level, HoldfastClient client, String host) {
    private static final List<String> FILTERS =
            IntStream.range(0, 300).mapToObj(i -> "lamps/" + i).toList();

    void write() throws IOException {
        if (level < 3) {
            return;
        }
        MqttMessageBuilders.SubscribeBuilder packet =
                MqttMessageBuilders.subscribe().messageId(1);
        FILTERS.forEach(filter -> packet.addSubscription(MqttQoS.AT_LEAST_ONCE, filter));
        try (MqttWire controller = new MqttWire(host)) {
            controller.ask(StoredSessions.connect("controller").build());
            controller.ask(packet.build());
            controller.leave(MqttMessageBuilders.disconnect().build());
        }
    }

    void assertKept() {
        if (level >= 3) {
            assertThat(client.sessions().describe("controller").subscriptions())
                    .map(filter -> filter.name())
                    .isEqualTo(FILTERS);
        }
    }
}
