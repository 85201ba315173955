package io.holdfast.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.internal.v1.ConnectionEpoch;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConnectionFenceTest {
    private final ConnectionFence fence = new ConnectionFence();

    private static ConnectionEpoch connection(String clientId, long epoch) {
        return ConnectionEpoch.newBuilder()
                .setClient(clientId.hashCode())
                .setEpoch(epoch)
                .build();
    }

    private boolean isFenced(ConnectionEpoch... connections) {
        Refusal mismatch = Refusal.of(ErrorReason.ERROR_REASON_EXPECTED_OFFSET_MISMATCH, "another offset");
        return fence.append(
                        List.of(connections),
                        Terms.NONE,
                        terms -> terms.expectedOffset() == null
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.<Boolean>failedFuture(mismatch))
                .exceptionally(failure -> Errors.refusal(failure).facts().containsKey(ConnectionFence.FENCED))
                .join();
    }

    @Test
    void shouldFenceOnlyTheEarlierConnectionsOfAClient() {
        assertThat(isFenced(connection("a", 3), connection("a", 5))).isFalse();

        assertThat(isFenced(connection("a", 3), connection("b", 1))).isTrue();
        assertThat(isFenced(connection("a", 5), connection("b", 1))).isFalse();
    }

    @Test
    void shouldFenceAllAttemptsOfAConnectionThatHasLostItsSession() {
        assertThat(isFenced(connection("a", 3).toBuilder().setLost(true).build()))
                .isTrue();

        assertThat(isFenced(connection("a", 3))).isTrue();
        assertThat(isFenced(connection("a", 4))).isFalse();
    }

    @Test
    void shouldReportThatAnEarlierAttemptHasStoredTheBatch() {
        isFenced(connection("a", 5));

        assertThat(fence.append(
                        List.of(connection("a", 3)),
                        Terms.NONE,
                        terms -> CompletableFuture.completedFuture("duplicate")))
                .isCompletedWithValue("duplicate");
    }
}
