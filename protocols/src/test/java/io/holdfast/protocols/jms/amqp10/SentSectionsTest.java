package io.holdfast.protocols.jms.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import io.holdfast.protocols.DamagedInputs;
import io.holdfast.protocols.jms.AmqpValues;
import io.holdfast.protocols.jms.JmsBody;
import io.holdfast.protocols.jms.JmsMessage;
import io.holdfast.protocols.jms.StoredMessages;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SentSectionsTest {
    private static byte[] message(Object body) {
        return Stream.of(
                        new Header().setDurable(true).setTimeToLive(5_000),
                        new MessageAnnotations(Map.of(SentSections.REPLY_KIND, (byte) 1)),
                        new Properties()
                                .setMessageId("a")
                                .setCorrelationId(new UUID(1, 2))
                                .setReplyTo("r")
                                .setGroupId("g"),
                        new ApplicationProperties(Map.of("price", 10L)),
                        body)
                .map(AmqpValues::write)
                .reduce(ByteString.EMPTY, ByteString::concat)
                .toByteArray();
    }

    @Test
    void shouldDeliverOrRefuseDamagedMessages() {
        DamagedInputs.feed(
                Seeds.first(),
                SectionsFuzzer::fuzzerTestOneInput,
                message(new AmqpValue<>("text")),
                message(new Data(new byte[3])),
                message(new AmqpValue<>(Map.of("sizes", List.of(1, "two")))));
    }

    @ParameterizedTest
    @CsvSource({
        "text/plain, 7b7d, TEXT_DATA",
        "Application/JSON; charset=\"UTF-8\", 7b7d, TEXT_DATA",
        "application/atom+xml, 7b7d, TEXT_DATA",
        "text/plain;charset=utf-16, 7b7d, BYTES",
        "text/plain, ff, BYTES",
        "application/jsonl, 7b7d, BYTES",
        ", 7b7d, BYTES"
    })
    void shouldTakeDataForTextByItsContentType(String type, String hex, JmsBody kind) {
        ByteString sent = AmqpValues.write(new Properties().setContentType(type).setSubject("s"))
                .concat(AmqpValues.write(new Data(ByteString.fromHex(hex).toByteArray())));

        JmsMessage stored = StoredMessages.of(new SentSections(sent.toByteArray()).toJms());

        assertThat(stored.bodyKind()).isEqualTo(kind);
        assertThat(AmqpValues.sections(
                        DeliveredSections.of(stored, StoredMessages.QUEUE, 0).toByteArray()))
                .anyMatch(section -> section.type() == Data.class);
    }
}
