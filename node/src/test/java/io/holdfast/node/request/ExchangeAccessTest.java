package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.v1.Binding;
import io.holdfast.v1.DeadLetterExchange;
import io.holdfast.v1.PushConfig;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOverflow;
import io.holdfast.v1.ResourceType;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExchangeAccessTest {
    private static Binding.Builder fromTopicExchange(String namespace, String key) {
        return Binding.newBuilder()
                .setNamespace(namespace)
                .setSource("amq.topic")
                .setQueue("q")
                .setKey(key);
    }

    @ParameterizedTest
    @CsvSource({
        "a.b, a.b",
        "a.*.c, a.*.c",
        "'#', >",
        "a.#, a.> a",
        "a.#.#, a.> a",
        "a.#.c, a.>",
        "*.#, *.> *",
        "a..b, a.%00.b",
        "a b.*, a%20b.*"
    })
    void shouldAskForAllSubjectsThatAKeyMatches(String key, String filters) {
        assertThat(ExchangeAccess.toBind(fromTopicExchange("/", key).build()).stream()
                        .filter(need -> need.type() == ResourceType.RESOURCE_TYPE_SUBJECT)
                        .map(Need::name)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(filters);
    }

    @Test
    void shouldAskToReadTheSourceAndToWriteTheDestination() {
        assertThat(ExchangeAccess.toBind(fromTopicExchange("shop", "#").build()))
                .map(Need::toString)
                .containsExactly("consume exchange 'shop/amq.topic'", "publish topic '_ns.shop.q'");
        assertThat(ExchangeAccess.toBind(
                        fromTopicExchange("shop", "#").setExchange("x").build()))
                .map(Need::toString)
                .containsExactly("consume exchange 'shop/amq.topic'", "publish exchange 'shop/x'");
    }

    @Test
    void shouldAskForEachQueueThatTheDefaultExchangeCanReach() {
        assertThat(ExchangeAccess.toForward("/", "", "retry"))
                .map(Need::toString)
                .containsExactly("publish topic 'retry'");
        assertThat(ExchangeAccess.toForward("/", "", null)).map(Need::toString).containsExactly("publish topic '*'");
        assertThat(ExchangeAccess.toForward("shop", "", null))
                .map(Need::toString)
                .containsExactly("publish topic '_ns.shop.*'");
    }

    @Test
    void shouldAskForWhatAGroupDoesToOthers() {
        QueueConfig config = QueueConfig.newBuilder()
                .setDeadLetterExchange(DeadLetterExchange.newBuilder().setExchange("failed"))
                .setOverflow(QueueOverflow.QUEUE_OVERFLOW_REFUSE_NEW)
                .build();

        assertThat(ExchangeAccess.toConfigure("jobs", "mail", config))
                .map(Need::toString)
                .containsExactly("consume topic 'jobs'", "publish exchange '/failed'", "alter topic 'jobs'");
        QueueConfig.Builder pushing = QueueConfig.newBuilder().setPush(PushConfig.getDefaultInstance());
        assertThat(ExchangeAccess.toConfigure("jobs", "mail", pushing.build()))
                .map(Need::toString)
                .containsExactly("consume topic 'jobs'", "consume group 'mail'");
        assertThat(ExchangeAccess.toConfigure("jobs", "mail", QueueConfig.getDefaultInstance()))
                .isEmpty();
    }
}
