package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ScheduledPage;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.v1.RetainedMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** From level 4 on: scheduled records with the numbers of another cluster, and a retained message and a session that a mirror has replaced. */
record StoredCopies(HoldfastClient client, String host) {
    private static final Instant DUE = Instant.parse("2100-01-01T00:00:00Z");

    void write(String name) throws IOException {
        MirrorStatus mirror =
                new StoredMirrors(client).fill(name + "-following").status();
        client.mirrors()
                .copyScheduled(mirror, 0, List.of(scheduled(7, "a"), scheduled(3, "cancelled"), scheduled(7, "a")));
        client.schedules().cancel(name + "-following", List.of(scheduled(3, "").id()));
        client.mirrors().copyScheduled(mirror, 0, List.of(scheduled(3, "b")));

        client.mirrors()
                .copyRetained(List.of(RetainedMessage.newBuilder()
                        .setRecord(io.holdfast.v1.Record.newBuilder()
                                .setSubject(name)
                                .setValue(ByteString.copyFromUtf8(name)))
                        .build()
                        .toByteArray()));
        try (MqttWire wire = new MqttWire(host)) {
            wire.ask(StoredSessions.connect(name).build());
            wire.leave(MqttMessageBuilders.disconnect().build());
        }
        client.mirrors().copySessions(client.backups().exportSessions("").items(), List.of());
    }

    private static ScheduledRecord scheduled(long number, String value) {
        return new ScheduledRecord(
                DUE.toEpochMilli() + "-0-" + number + "-999",
                0,
                DUE,
                ProducerRecord.of("t", null, value.getBytes(UTF_8)));
    }

    /** @param sessions their number in the whole fixture */
    void assertKept(String name, int sessions) throws IOException {
        ScheduledPage page = client.schedules().list(name + "-following", "", 10);
        assertThat(page.totalRecords()).isEqualTo(2);
        assertThat(page.records())
                .map(one -> one.id().split("-", -1)[2] + " "
                        + new String(one.record().value(), UTF_8))
                .containsExactly("3 b", "7 a");
        for (byte[] message : client.backups().exportRetained("").items()) {
            assertThat(RetainedMessage.parseFrom(message).getCopied()).isTrue();
        }
        assertThat(client.retained().list(name, "", 0).messages()).hasSize(1);
        assertThat(client.backups().exportSessions("").items())
                .hasSize(sessions)
                .allSatisfy(session -> assertThat(io.holdfast.v1.ExportedSession.parseFrom(session)
                                .getCopied())
                        .isTrue());
    }
}
