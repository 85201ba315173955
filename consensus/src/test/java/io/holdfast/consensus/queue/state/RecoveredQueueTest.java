package io.holdfast.consensus.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.component.Recovery;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueAcquire;
import io.holdfast.internal.v1.QueueResult;
import org.junit.jupiter.api.Test;

class RecoveredQueueTest {
    private final QueueState state = new QueueState(1, 0, 100);

    @Test
    void shouldReleaseLeasesAndSkipTheirIds() {
        long before = acquire().getLeaseId();

        state.recovered(new Recovery(1));

        QueueResult after = acquire();
        assertThat(after.getLeaseId()).isGreaterThan(before + 1_000_000_000);
        assertThat(after.getGranted(0).getFailed()).isZero();
    }

    @Test
    void shouldSendWaitingLettersFromSequenceZeroOfANewEpoch() {
        DeadLetters dead = state.dead();
        dead.add(DeadRecord.newBuilder().setOffset(0));
        dead.add(DeadRecord.newBuilder().setOffset(1));
        state.deadMoved(101);

        state.recovered(new Recovery(1));

        assertThat(dead.epoch()).isGreaterThan(1_000);
        assertThat(dead.base()).isGreaterThan(1_000_000_000);
        assertThat(dead.oldest(10))
                .containsExactly(DeadRecord.newBuilder()
                        .setOffset(1)
                        .setNumber(dead.base())
                        .build());
        assertThat(dead.count()).isEqualTo(2);
    }

    private QueueResult acquire() {
        QueueResult.Builder result = QueueResult.newBuilder();
        state.acquire(
                QueueAcquire.newBuilder()
                        .setMember("m")
                        .setLeaseMs(1_000)
                        .addRanges(OffsetRange.newBuilder().setTo(1))
                        .build(),
                0,
                1,
                result);
        return result.build();
    }
}
