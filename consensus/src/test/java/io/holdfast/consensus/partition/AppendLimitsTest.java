package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A partition that has just accepted a batch which takes days at its rate. */
class AppendLimitsTest {
    private static final int BYTES = 1 << 20;

    private final AppendLimits limits = new AppendLimits();
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private final CompletableFuture<Void> second = new CompletableFuture<>();

    @BeforeEach
    void pay() {
        limits.setRate(1);
        limits.pay(BYTES);
        limits.giveBackIfRefused(BYTES, List.of(first, second));
        first.completeExceptionally(Refusal.invalid("refused"));
    }

    @Test
    void shouldChargeNothingForABatchThatIsRefusedLater() {
        second.completeExceptionally(Refusal.invalid("refused"));
        assertThatCode(() -> limits.pay(BYTES)).doesNotThrowAnyException();
    }

    @Test
    void shouldChargeABatchThatMayBeStoredInPart() {
        second.completeExceptionally(Refusal.invalid("lost").withUnknownOutcome());
        assertThatThrownBy(() -> limits.pay(BYTES)).isInstanceOf(Refusal.class);
    }
}
