package io.holdfast.cli;

import static io.netty.handler.codec.mqtt.MqttQoS.AT_LEAST_ONCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.internal.v1.SessionBackup;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.v1.ExportedSession;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.io.IOException;
import java.util.List;

/** From level 4 on, a subscription that waits for its permission. A fixture has no logins, so the session comes in by a restore. */
record StoredDeniedSubscription(int level, HoldfastClient client, String host) {
    private static final String NAME = "gates/1";

    /** Before any other session exists. */
    void write() throws IOException {
        if (level < 4) {
            return;
        }
        try (MqttWire gate = new MqttWire(host)) {
            gate.ask(StoredSessions.connect("gate").build());
            gate.ask(MqttMessageBuilders.subscribe()
                    .messageId(1)
                    .addSubscription(AT_LEAST_ONCE, NAME)
                    .build());
            gate.leave(MqttMessageBuilders.disconnect().build());
        }
        ExportedSession exported = ExportedSession.parseFrom(
                client.backups().exportSessions("").items().get(0));
        SessionBackup.Builder session = SessionBackup.parseFrom(exported.getState()).toBuilder();
        StoredSubscriptions stored =
                StoredSubscriptions.parseFrom(session.getRow().getSubscriptions());
        session.getRowBuilder()
                .setSubscriptions(StoredSubscriptions.newBuilder()
                        .addAllDenied(stored.getSubscriptionsList())
                        .build()
                        .toByteString());
        client.sessions().delete("gate");
        client.backups()
                .restoreSessions(List.of(exported.toBuilder()
                        .setState(session.build().toByteString())
                        .build()
                        .toByteArray()));
    }

    void assertContinues() throws IOException {
        if (level < 4) {
            return;
        }
        assertThat(client.sessions().describe("gate").subscriptions()).isEmpty();
        try (MqttWire gate = new MqttWire(host);
                MqttWire keeper = new MqttWire(host)) {
            gate.ask(StoredSessions.connect("gate").build());
            keeper.ask(StoredSessions.connect("keeper").build());
            StoredSessions.store(keeper, StoredSessions.message(NAME, "open", AT_LEAST_ONCE));

            assertThat(((MqttPublishMessage) gate.next()).payload().toString(UTF_8))
                    .isEqualTo("open");
        }
    }
}
