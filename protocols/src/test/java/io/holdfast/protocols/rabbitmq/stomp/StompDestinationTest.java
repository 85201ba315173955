package io.holdfast.protocols.rabbitmq.stomp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.protocols.rabbitmq.stomp.StompDestination.Kind;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StompDestinationTest {
    @ParameterizedTest
    @CsvSource({
        "orders, QUEUE, '', orders",
        "/queue/a%2Fb/c, QUEUE, '', a/b/c",
        "/queue/a.>, QUEUE, '', a.>",
        "/amq/queue/a, EXISTING_QUEUE, '', a",
        "/reply-queue/a/b, REPLY_QUEUE, '', a/b",
        "/temp-queue/a, TEMP_QUEUE, '', a",
        "/topic/a.*.#, TOPIC, amq.topic, a.*.#",
        "/topic/a.>, TOPIC, amq.topic, a.#",
        "/topic/>, TOPIC, amq.topic, #",
        "/topic/a>, TOPIC, amq.topic, a>",
        "/exchange/e, EXCHANGE, e, ''",
        "/exchange/e/, EXCHANGE, e, ''",
        "/exchange/e%2Ff/k, EXCHANGE, e/f, k"
    })
    void shouldFindTheExchangeAndTheKey(String text, Kind kind, String exchange, String bindingKey) {
        assertThat(StompDestination.parse(text))
                .returns(kind, StompDestination::kind)
                .returns(exchange, StompDestination::exchange)
                .returns(bindingKey, StompDestination::bindingKey);
    }

    @ParameterizedTest
    @CsvSource({
        "'', Invalid destination",
        "/queue, Invalid destination",
        "/queue/, Invalid destination",
        "/exchange//key, Invalid destination",
        "/queues/a, Unknown destination",
        "a/b, Unknown destination"
    })
    void shouldRefuseOtherText(String text, String title) {
        assertThatThrownBy(() -> StompDestination.parse(text)).hasMessage(title);
    }

    @ParameterizedTest
    @CsvSource({
        "/exchange/amq.topic/a, amq.topic, a, /exchange/amq.topic/a",
        "/amq/queue/q, '', q, /amq/queue/q",
        "/topic/a/b, amq.topic, a/b, /topic/a/b",
        "/topic/#, amq.topic, a/b, /topic/a%2Fb",
        "/temp-queue/t, '', generated, /queue/generated",
        "/queue/q, e, k, /exchange/e/k",
        "/queue/q, e, '', /exchange/e"
    })
    void shouldRepeatTheSubscribersTextOrShowWhereAMessageWasSent(
            String subscribed, String exchange, String key, String shown) {
        BrokerMessage message = new BrokerMessage(exchange, key, MessageProperties.NONE, Map.of(), ByteString.EMPTY);

        assertThat(StompDestination.parse(subscribed).shownFor(message)).isEqualTo(shown);
    }
}
