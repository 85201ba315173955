package io.holdfast.protocols.rabbitmq.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.v1.Binding;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.TypedValue;
import org.junit.jupiter.api.Test;

class ExchangeGraphTest {
    private final Namespace namespace = Namespace.create("/", 1)
            .change()
            .add(withAlternate("second", "spare"))
            .add(withAlternate("apart", ""))
            .add(from("first").setQueue("a").build())
            .add(from("first").setExchange("second").build())
            .add(from("second").setExchange("first").build())
            .add(from("spare").setQueue("b").build())
            .add(from("apart").setQueue("c").build())
            .build();

    @Test
    void shouldFollowBindingsAndAlternateExchangesThroughACycle() {
        assertThat(ExchangeGraph.exchangesFrom(namespace, "first"))
                .containsExactlyInAnyOrder("first", "second", "spare");
        assertThat(ExchangeGraph.queuesFrom(namespace, "first"))
                .accepts("a", "b")
                .rejects("c");
        assertThat(ExchangeGraph.queuesFrom(namespace, "spare")).accepts("b").rejects("a", "c");
    }

    @Test
    void shouldReachEachQueueThroughTheDefaultExchange() {
        assertThat(ExchangeGraph.queuesFrom(namespace, "apart")).accepts("a", "b", "c");
    }

    private static Binding.Builder from(String source) {
        return Binding.newBuilder().setSource(source);
    }

    private static Exchange withAlternate(String name, String alternate) {
        return Exchange.newBuilder()
                .setName(name)
                .putArguments(
                        "alternate-exchange",
                        TypedValue.newBuilder()
                                .setText(ByteString.copyFromUtf8(alternate))
                                .build())
                .build();
    }
}
