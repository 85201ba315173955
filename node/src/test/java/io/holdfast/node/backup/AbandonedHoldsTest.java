package io.holdfast.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.BackupHoldRow;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AbandonedHoldsTest {
    private static final long HOLD_NANOS = AbandonedHolds.HOLD_TIME.toNanos();
    private static final BackupHoldRow HOLD =
            BackupHoldRow.newBuilder().setHoldId(1).setVersion(1).build();
    private static final BackupHoldRow RENEWED = HOLD.toBuilder().setVersion(2).build();

    private final AbandonedHolds abandoned = new AbandonedHolds();

    private List<BackupHoldRow> find(long nanos, BackupHoldRow known, BackupHoldRow current) {
        return abandoned
                .find(List.of(known), nanos, () -> CompletableFuture.completedFuture(List.of(current)))
                .join();
    }

    @Test
    void shouldCountFromTheLastRenewal() {
        assertThat(find(0, HOLD, HOLD)).isEmpty();
        assertThat(find(HOLD_NANOS, RENEWED, RENEWED)).isEmpty();
        assertThat(find(2 * HOLD_NANOS, RENEWED, RENEWED)).isEmpty();
        assertThat(find(2 * HOLD_NANOS + 1, RENEWED, RENEWED)).containsExactly(RENEWED);
    }

    @Test
    void shouldKeepAHoldThatAnotherLeaderHasRenewed() {
        assertThat(find(0, HOLD, HOLD)).isEmpty();
        assertThat(find(HOLD_NANOS + 1, HOLD, RENEWED)).isEmpty();
    }
}
