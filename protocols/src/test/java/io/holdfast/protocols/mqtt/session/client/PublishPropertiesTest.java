package io.holdfast.protocols.mqtt.session.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.PublishProperties.UserProperty;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PublishPropertiesTest {
    private static final Subject SUBJECT = Subject.parse("a.b");

    @Test
    void shouldReadWhatItHasStored() {
        List<UserProperty> user =
                List.of(new UserProperty("k", "1"), new UserProperty("", "two\nlines"), new UserProperty("k", "é"));
        PublishProperties sent = new PublishProperties(0, 60, "text/plain", new byte[] {0, -1}, user);

        assertThat(PublishProperties.of(stored(sent), 1_000))
                .usingRecursiveComparison()
                .isEqualTo(sent);
    }

    @Test
    void shouldGiveUserPropertiesNoEffect() {
        List<UserProperty> user = Stream.of(
                        HeaderNames.SUBJECT,
                        HeaderNames.TTL_MS,
                        HeaderNames.AMQP_PRIORITY,
                        "holdfast-qos",
                        "holdfast-retain",
                        "holdfast-client-id",
                        "holdfast-header.x",
                        "content-type")
                .map(name -> new UserProperty(name, "2"))
                .toList();
        PublishProperties sent = new PublishProperties(null, 0, null, null, user);

        LogRecord record = stored(sent);

        assertThat(PublishProperties.of(record, 1_000))
                .usingRecursiveComparison()
                .isEqualTo(sent);
        assertThat(RecordSubjects.subject(record.headers())).isEqualTo(SUBJECT);
        assertThat(PublishHeaders.qos(record)).isEqualTo(Qos.AT_LEAST_ONCE);
        assertThat(PublishHeaders.isRetained(record)).isFalse();
        assertThat(PublishHeaders.clientId(record)).isEqualTo("client");
        assertThat(record.headers()).allMatch(header -> header.name().startsWith("holdfast-"));
    }

    @Test
    void shouldCountTheExpiryDown() {
        LogRecord record = stored(new PublishProperties(null, 4, null, null, List.of()));

        assertThat(PublishProperties.of(record, 2_500).expirySeconds()).isEqualTo(3);
        assertThat(PublishHeaders.isExpired(record, 4_999)).isFalse();
        assertThat(PublishHeaders.isExpired(record, 5_000)).isTrue();
    }

    @Test
    void shouldLeaveOutTheHeadersOfOtherProtocolsThatAClientWouldRefuse() {
        LogRecord record = new LogRecord(
                0,
                null,
                null,
                List.of(
                        new RecordHeader("binary", new byte[] {-1}),
                        new RecordHeader("holdfast-header.zero", new byte[] {0}),
                        new RecordHeader("control", new byte[] {1}),
                        new RecordHeader("long", "x".repeat(65_536).getBytes(UTF_8)),
                        new RecordHeader("content-type", new byte[] {-1}),
                        new RecordHeader(HeaderNames.TTL_MS, "1".getBytes(UTF_8)),
                        new RecordHeader("none", null)));

        assertThat(PublishProperties.of(record, 1_000))
                .usingRecursiveComparison()
                .isEqualTo(new PublishProperties(null, 0, null, null, List.of(new UserProperty("none", ""))));
        assertThat(PublishHeaders.qos(record)).isNull();
    }

    private static LogRecord stored(PublishProperties properties) {
        LiveMessage message = new LiveMessage(SUBJECT, null, properties.toRecord(new byte[] {1}, 1_000));
        return PublishHeaders.toStored(new Publication(message, Qos.AT_LEAST_ONCE, false), "client");
    }
}
