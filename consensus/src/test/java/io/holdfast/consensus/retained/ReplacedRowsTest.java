package io.holdfast.consensus.retained;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import io.holdfast.internal.v1.RetainChange;
import io.holdfast.internal.v1.RetainWriter;
import io.holdfast.internal.v1.RetainedRow;
import org.junit.jupiter.api.Test;

class ReplacedRowsTest {
    private long nanos;
    private final ReplacedRows rows = new ReplacedRows(new Ticker() {
        @Override
        public long read() {
            return nanos;
        }
    });

    @Test
    void shouldForgetOnlyTheRowsThatWereReplacedLongAgo() {
        RetainedRow row = RetainedRow.newBuilder().setRetainMs(7).build();
        rows.add(writer(1), row);
        nanos = 1;
        rows.add(writer(2), row);
        nanos = ReplacedRows.KEPT.toNanos();

        assertThat(withdrawal(1).getWithdraws()).isEqualTo(RetainWriter.getDefaultInstance());
        assertThat(withdrawal(2).getRow()).isEqualTo(row);
    }

    private RetainChange withdrawal(long sequence) {
        return rows.complete(
                RetainChange.newBuilder().setWithdraws(writer(sequence)).build());
    }

    private static RetainWriter writer(long sequence) {
        return RetainWriter.newBuilder().setSequence(sequence).build();
    }
}
