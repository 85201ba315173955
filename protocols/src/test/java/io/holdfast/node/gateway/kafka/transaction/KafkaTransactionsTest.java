package io.holdfast.node.gateway.kafka.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class KafkaTransactionsTest {
    private static final Refusal BELOW_LEVEL =
            Refusal.of(ErrorReason.ERROR_REASON_INVALID_REQUEST, "upgrade", Map.of("feature_level", "2"));

    @Test
    void shouldStopAProducerOnlyIfTheClusterIsBelowTheLevel() {
        assertThat(code(completedFuture(false), BELOW_LEVEL)).isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(code(completedFuture(true), BELOW_LEVEL)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(code(failedFuture(new IllegalStateException("no leader")), BELOW_LEVEL))
                .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void shouldKeepTheCodeOfAnotherRefusal() {
        assertThat(code(completedFuture(true), Refusal.invalid("use a shorter id")))
                .isEqualTo(Errors.INVALID_REQUEST);
    }

    private static Errors code(CompletableFuture<Boolean> isSupported, Refusal refusal) {
        return Errors.forCode(KafkaTransactions.atLevel(isSupported, refusal, Errors.INVALID_REQUEST.code())
                .join());
    }
}
