package io.holdfast.chaos.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sessions of a node that is killed, and of a cluster that is killed. */
@Tag("both-engines")
class SessionCrashIT {
    private static final int DEVICES = 16;
    private static final int MESSAGES = 20;

    @Test
    void shouldPublishTheWillsOfADeadNodeAndNoMessageTwice() throws IOException {
        List<String> yaml = List.of(RunningCluster.MQTT.replace("=", ": "));
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3, yaml);
                HoldfastClient client = cluster.connect()) {
            Home data = Home.create(cluster, client, "data", TopicConfig.builder());
            Home wills = Home.create(cluster, client, "wills", TopicConfig.builder());
            List<Device> devices = new ArrayList<>();
            for (int i = 0; i < DEVICES; i++) {
                devices.add(new Device(cluster.mqttAddress(3), Device.named("sender" + i, 3600)));
                devices.add(new Device(
                        cluster.mqttAddress(3), Device.withWill(Device.named("silent" + i, 0), "wills/a", "" + i, 0)));
            }
            for (int i = 0; i < DEVICES; i++) {
                offerAll(devices.get(2 * i), i);
            }
            assertThat(devices.get(0).received()).isZero();

            cluster.kill(3);
            repeatAll(cluster, 1);
            assertThat(wills.values(DEVICES)).hasSize(DEVICES).doesNotHaveDuplicates();
            cluster.kill(1, 2);
            cluster.startKilled();
            repeatAll(cluster, 2);

            RunningCluster.await("a connection to node 1", RunningCluster.PATIENCE, () -> isReadable(data));
            assertThat(data.values()).hasSize(DEVICES * MESSAGES).doesNotHaveDuplicates();
            assertThat(wills.values()).hasSize(DEVICES);
            for (Device device : devices) {
                device.close();
            }
            cluster.passed();
        }
    }

    /** No message is released, so each is a duplicate if the session has it. */
    private static void repeatAll(EmbeddedCluster cluster, int node) throws IOException {
        for (int i = 0; i < DEVICES; i++) {
            try (Device device = new Device(cluster.mqttAddress(node), Device.named("sender" + i, 3600))) {
                assertThat(device.isResumed)
                        .as("CONNACK has the code %d", device.code)
                        .isTrue();
                offerAll(device, i);
                for (int id = 1; id <= MESSAGES; id++) {
                    assertThat(device.received()).isZero();
                }
            }
        }
    }

    private static void offerAll(Device device, int number) throws IOException {
        for (int id = 1; id <= MESSAGES; id++) {
            device.offer(id, "data/" + number + "=" + number + ":" + id);
        }
    }

    private static boolean isReadable(Home home) {
        try {
            return !home.values().isEmpty();
        } catch (StatusRuntimeException reconnecting) {
            return false;
        }
    }
}
