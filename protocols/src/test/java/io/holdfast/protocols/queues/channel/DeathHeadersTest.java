package io.holdfast.protocols.queues.channel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.TypedValue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeathHeadersTest {
    private static final BrokerMessage ORDER = new BrokerMessage(
            "orders",
            "eu",
            MessageProperties.NONE.with(MessageProperty.EXPIRATION, "500"),
            Map.of("CC", TypedValues.of(List.of(TypedValues.of("audit")))),
            ByteString.EMPTY);

    private static BrokerMessage died(BrokerMessage message, String queue, Cause cause) {
        return DeathHeaders.noted(message, queue, cause, "dead", null, 7_000);
    }

    private static List<Map<String, TypedValue>> history(BrokerMessage message) {
        return message.headers().get("x-death").getList().getValuesList().stream()
                .map(entry -> entry.getTable().getFieldsMap())
                .toList();
    }

    @Test
    void shouldNoteWhereTheMessageCameFromAndRemoveItsExpiration() {
        BrokerMessage letter = died(ORDER, "work", Cause.DELIVERY_LIMIT);

        assertThat(history(letter))
                .containsExactly(Map.of(
                        "count", TypedValues.of(1),
                        "reason", TypedValues.of("delivery_limit"),
                        "queue", TypedValues.of("work"),
                        "time", TypedValue.newBuilder().setTimestamp(7).build(),
                        "exchange", TypedValues.of("orders"),
                        "routing-keys", TypedValues.of(List.of(TypedValues.of("eu"), TypedValues.of("audit"))),
                        "original-expiration", TypedValues.of("500")));
        assertThat(letter.properties()).isEqualTo(MessageProperties.NONE);
        assertThat(letter.exchange()).isEqualTo("dead");
        assertThat(DeathHeaders.keys(letter)).containsExactly("eu", "audit");
    }

    @Test
    void shouldReplaceAllKeysByThatOfTheQueue() {
        assertThat(DeathHeaders.keys(DeathHeaders.noted(ORDER, "work", Cause.MAXLEN, "", "parked", 0)))
                .containsExactly("parked");
    }

    @Test
    void shouldCountARepeatedDeathAndPutItFirst() {
        BrokerMessage once = died(died(ORDER, "work", Cause.REJECTED), "wait", Cause.EXPIRED);

        BrokerMessage letter = died(once, "work", Cause.REJECTED);

        assertThat(history(letter))
                .extracting(
                        entry -> TypedValues.describe(entry.get("queue")) + TypedValues.describe(entry.get("count")))
                .containsExactly("work2", "wait1");
        assertThat(once.headers())
                .containsEntry("x-first-death-queue", TypedValues.of("work"))
                .containsEntry("x-first-death-reason", TypedValues.of("rejected"))
                .containsEntry("x-first-death-exchange", TypedValues.of("orders"))
                .containsEntry("x-last-death-queue", TypedValues.of("wait"))
                .containsEntry("x-last-death-reason", TypedValues.of("expired"))
                .containsEntry("x-last-death-exchange", TypedValues.of("dead"));
    }

    @Test
    void shouldSeeACycleOnlyAmongTheDeathsSinceTheLastRejection() {
        BrokerMessage rejected = died(died(ORDER, "first", Cause.EXPIRED), "work", Cause.REJECTED);

        assertThat(DeathHeaders.cycle(rejected)).isEmpty();
        assertThat(DeathHeaders.cycle(died(died(rejected, "wait", Cause.EXPIRED), "short", Cause.MAXLEN)))
                .containsExactlyInAnyOrder("wait", "short");
    }

    @Test
    void shouldIgnoreHeadersOfAnotherShape() {
        BrokerMessage odd = ORDER.withHeaders(Map.of("x-death", TypedValues.of("never"), "CC", TypedValues.of("boss")));

        assertThat(history(died(odd, "work", Cause.EXPIRED))).hasSize(1);
    }
}
