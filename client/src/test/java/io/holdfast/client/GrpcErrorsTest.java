package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.holdfast.client.grpc.GrpcErrors;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import org.junit.jupiter.api.Test;

class GrpcErrorsTest {
    @Test
    void shouldKnowThatNothingIsSentBeforeTheHandshakeOfTls() {
        HoldfastException failure = GrpcErrors.of(Status.UNAVAILABLE
                .withCause(new SslHandshakeTimeoutException("timed out"))
                .asRuntimeException());

        assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    }

    @Test
    void shouldSayWhatToDoIfNoAnswerComesInTime() {
        HoldfastException failure = GrpcErrors.of(Status.DEADLINE_EXCEEDED
                .withDescription("CallOptions [closed=[], open=[]]")
                .asRuntimeException());

        assertThat(failure).hasMessageStartingWith("allow more time").hasMessageNotContaining("CallOptions");
        assertThat(failure.reason()).isEqualTo(ErrorReason.DEADLINE_EXPIRED);
        assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    }
}
