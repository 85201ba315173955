package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.v1.PublishStreamRequest;
import org.junit.jupiter.api.Test;

class NextMessageTest {
    private static final long MS = 1_000_000;

    private final NextMessage next = new NextMessage(0);

    @Test
    void shouldWaitLongerForASlowerNodeButOnlySomeMilliseconds() {
        assertThat(next.waitNanos(0)).isZero();

        answersTake(3 * MS);
        assertThat(next.waitNanos(0)).isBetween(MS / 2, MS);

        answersTake(10_000 * MS);
        next.take(100 * MS);
        assertThat(next.waitNanos(102 * MS)).isEqualTo(3 * MS);
    }

    @Test
    void shouldBeFullWithAsManyBatchesAsNodesAccept() {
        while (!next.isFull()) {
            next.add(batch(next.count(), 1));
        }

        assertThat(next.take(0).getBatchesCount()).isEqualTo(256);
        assertThat(next.isFull()).isFalse();
    }

    @Test
    void shouldLeaveOutABatchThatWasTakenBack() {
        next.add(batch(1, 10));
        next.add(batch(2, 64 << 10));
        next.add(batch(3, 10));
        assertThat(next.isFull()).isTrue();

        next.remove(2);

        assertThat(next.isFull()).isFalse();
        assertThat(next.take(0).getBatchesList()).containsExactly(batch(1, 10), batch(3, 10));
    }

    private void answersTake(long nanos) {
        for (int i = 0; i < 100; i++) {
            next.answered(nanos);
        }
    }

    private static PublishStreamRequest batch(long id, int bytes) {
        return PublishStreamRequest.newBuilder()
                .setCorrelationId(id)
                .setBatch(ByteString.copyFrom(new byte[bytes]))
                .build();
    }
}
