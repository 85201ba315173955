package io.holdfast.protocols.queues.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.Binding;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TypedValue;
import java.io.IOException;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class DeclarationRulesTest {
    private static QueueDeclaration.Builder queue() {
        return QueueDeclaration.newBuilder().setNamespace("/").setName("q").setDurable(true);
    }

    private static Exchange.Builder exchange() {
        return Exchange.newBuilder().setNamespace("/").setName("x").setType(ExchangeType.EXCHANGE_TYPE_TOPIC);
    }

    private static ThrowingCallable again(QueueDeclaration.Builder existing, QueueDeclaration.Builder asked) {
        return () -> DeclarationRules.checkEquivalent(
                DeclarationRules.checked(existing.build()), DeclarationRules.checked(asked.build()));
    }

    private static ThrowingCallable again(Exchange.Builder existing, Exchange.Builder asked) {
        return () -> DeclarationRules.checkEquivalent(
                DeclarationRules.checked(existing.build()), DeclarationRules.checked(asked.build()));
    }

    private static void assertDiffersIn(String setting, ThrowingCallable declaration) {
        assertThatThrownBy(declaration).isInstanceOfSatisfying(Refusal.class, refusal -> {
            assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_DECLARATION_MISMATCH);
            assertThat(refusal.facts()).containsEntry("setting", setting);
        });
    }

    @Test
    void shouldNameTheSettingInWhichAQueueDiffers() {
        assertDiffersIn("durable", again(queue(), queue().setDurable(false)));
        assertDiffersIn("auto_delete", again(queue(), queue().setAutoDelete(true)));
        Map.of(
                        "x-message-ttl", TypedValues.of(0),
                        "x-expires", TypedValues.of(5),
                        "x-max-length", TypedValues.of(0),
                        "x-max-length-bytes", TypedValues.of(5),
                        "x-overflow", TypedValues.of("reject-publish"),
                        "x-dead-letter-exchange", TypedValues.of(""),
                        "x-max-priority", TypedValues.of(5),
                        "x-single-active-consumer", TypedValues.of(true),
                        "x-delivery-limit", TypedValues.of(5),
                        "x-queue-type", TypedValues.of("quorum"))
                .forEach((name, value) -> assertDiffersIn(name, again(queue(), queue().putArguments(name, value))));
    }

    @Test
    void shouldIgnoreWhatMakesNoDifference() {
        assertThatCode(again(
                        queue().putArguments("x-message-ttl", TypedValues.of(5))
                                .putArguments("note", TypedValues.of(1)),
                        queue().putArguments(
                                        "x-message-ttl",
                                        TypedValue.newBuilder().setInt8(5).build())
                                .putArguments("x-queue-type", TypedValues.of("classic"))))
                .doesNotThrowAnyException();
        assertThatCode(again(
                        queue().setExclusive(true), queue().setExclusive(true).setDurable(false)))
                .doesNotThrowAnyException();
    }

    @Test
    void shouldNotCompareWhatAnOperatorHasPreset() {
        QueueDeclaration.Builder imported =
                queue().putArguments("x-max-length", TypedValues.of(5)).addPresetArguments("x-max-length");

        assertThatCode(again(imported, queue())).doesNotThrowAnyException();
        assertDiffersIn("x-expires", again(imported, queue().putArguments("x-expires", TypedValues.of(5))));
    }

    @Test
    void shouldLockAQueueIfOnlyOneDeclarationIsExclusive() {
        assertThatThrownBy(again(queue(), queue().setExclusive(true)))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_QUEUE_LOCKED));
    }

    @Test
    void shouldLetNoDeclarationConfigureAGroup() {
        DeclarationRules.checkStandsForGroup(
                queue().putArguments("x-queue-type", TypedValues.of("quorum")).build());

        assertDiffersIn(
                "x-expires",
                () -> DeclarationRules.checkStandsForGroup(
                        queue().putArguments("x-expires", TypedValues.of(5)).build()));
    }

    @Test
    void shouldNameTheSettingInWhichAnExchangeDiffers() {
        assertDiffersIn("type", again(exchange(), exchange().setType(ExchangeType.EXCHANGE_TYPE_DIRECT)));
        assertDiffersIn("type", again(exchange(), exchange().setDelayed(true)));
        assertDiffersIn("durable", again(exchange(), exchange().setDurable(true)));
        assertDiffersIn("internal", again(exchange(), exchange().setInternal(true)));
        assertDiffersIn(
                "alternate-exchange",
                again(exchange(), exchange().putArguments("alternate-exchange", TypedValues.of("rest"))));
    }

    @Test
    void shouldTakeTheTypeOfADelayedExchangeFromItsArgument() {
        Exchange.Builder delayed = exchange().clearType().setDelayed(true);
        assertThatThrownBy(() -> DeclarationRules.checked(delayed.build())).hasMessageContaining("x-delayed-type");

        delayed.putArguments("x-delayed-type", TypedValues.of("fanout"));

        assertThat(DeclarationRules.checked(delayed.build()).getType()).isEqualTo(ExchangeType.EXCHANGE_TYPE_FANOUT);
    }

    @Test
    void shouldNotStoreArgumentsThatHaveNoEffect() {
        for (String name : new String[] {"x-delayed-type", "alternate_exchange", "x-hash-on"}) {
            assertThat(DeclarationRules.checked(exchange()
                            .putArguments(name, TypedValues.of("fanout"))
                            .build()))
                    .isEqualTo(exchange().build());
        }
        assertThat(DeclarationRules.checked(queue().putArguments("x-retries", TypedValues.of(3))
                        .addPresetArguments("x-retries")
                        .build()))
                .isEqualTo(queue().build());
    }

    @Test
    void shouldAcceptOnlyArgumentsThatEachReplicaCanRead() throws IOException {
        TypedValue deepest = TypedValues.of(true);
        for (int i = 0; i < TypedValues.DEPTH_MAX; i++) {
            deepest = TypedValues.of(Map.of("a", deepest));
        }
        Binding.Builder binding = Binding.newBuilder().setSource("x").setQueue("q");
        DeclarationRules.check(binding.putArguments("a", deepest).build());
        FetchCheckpointResponse.Builder checkpoint = FetchCheckpointResponse.newBuilder();
        checkpoint
                .getStartBuilder()
                .getMetadataBuilder()
                .addNamespacesBuilder()
                .addQueuesBuilder()
                .setDeclaration(queue().putArguments("a", deepest));
        assertThat(FetchCheckpointResponse.parseFrom(checkpoint.build().toByteArray()))
                .isEqualTo(checkpoint.build());

        binding.putArguments("a", TypedValues.of(Map.of("a", deepest)));
        assertThatThrownBy(() -> DeclarationRules.check(binding.build())).hasMessageContaining("deep");
        binding.putArguments("a", TypedValues.of("x".repeat(TopologyLimits.ROW_BYTES_MAX)));
        assertThatThrownBy(() -> DeclarationRules.check(binding.build())).hasMessageContaining("shorten the arguments");
    }
}
