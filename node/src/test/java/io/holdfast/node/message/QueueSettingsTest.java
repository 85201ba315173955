package io.holdfast.node.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TypedValue;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueueSettingsTest {
    private static QueueSettings of(Map<String, TypedValue> arguments) {
        return QueueSettings.of(QueueDeclaration.newBuilder()
                .setName("jobs")
                .putAllArguments(arguments)
                .build());
    }

    @Test
    void shouldReadIntegersOfAnyWidth() {
        QueueSettings narrow =
                of(Map.of("x-message-ttl", TypedValue.newBuilder().setInt8(100).build()));

        assertThat(narrow.messageTtl()).isEqualTo(Duration.ofMillis(100));
        assertThat(narrow).isEqualTo(of(Map.of("x-message-ttl", TypedValues.of(100))));
    }

    @Test
    void shouldFindNoDifferenceInDefaultsHintsAndNotes() {
        assertThat(of(Map.of(
                        "x-queue-type", TypedValues.of("classic"),
                        "x-queue-master-locator", TypedValues.of("client-local"),
                        "x-delivery-limit", TypedValues.of(-1),
                        "x-expires", TypedValues.NULL,
                        "owner", TypedValues.of("billing"))))
                .isEqualTo(of(Map.of()));
    }

    @Test
    void shouldNameTheArgumentThatItRefuses() {
        Map.of(
                        "x-message-ttl", TypedValues.of("100"),
                        "x-expires", TypedValues.of(0),
                        "x-max-length", TypedValues.of(-1),
                        "x-max-priority", TypedValues.of(256),
                        "x-overflow", TypedValues.of("drop-tail"),
                        "x-single-active-consumer", TypedValues.of(1),
                        "x-dead-letter-exchange", TypedValues.of(true),
                        "x-dead-letter-routing-key", TypedValues.of("without an exchange"),
                        "x-queue-type", TypedValues.of("quorum"),
                        "x-max-age", TypedValues.of("7D"))
                .forEach((name, value) -> assertThatThrownBy(() -> of(Map.of(name, value)))
                        .hasMessageContaining("invalid arg '" + name + "' for queue 'jobs'"));
    }
}
