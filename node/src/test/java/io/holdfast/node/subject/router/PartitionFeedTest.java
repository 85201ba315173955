package io.holdfast.node.subject.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionFeedTest {
    private final SteppedTime time = new SteppedTime();
    private final Counter skipped = new Counter();
    private final List<Long> delivered = new ArrayList<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private long stable = 1_000_000;
    private long unreadable = -1;
    private Duration perRecord = Duration.ZERO;
    private long nowNanos;

    /** Delivers one record with each read. */
    private final PartitionFeed feed = new PartitionFeed(
            new PartitionFeed.Source() {
                @Override
                public long stableOffset() {
                    return stable;
                }

                @Override
                public void whenReadable(long offset, Runnable wake) {
                    waiting.add(wake);
                }

                @Override
                public long deliver(long from, long until) {
                    if (from == unreadable) {
                        throw Refusal.of(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, "trimmed");
                    }
                    delivered.add(from);
                    nowNanos += perRecord.toNanos();
                    return from + 1;
                }
            },
            skipped,
            time,
            () -> nowNanos);

    @Test
    void shouldDeliverOnlyTheReportedRecordsInOrder() {
        feed.add(3, 5);
        feed.add(5, 6);
        feed.add(8, 9);
        time.run();
        feed.add(9, 10);
        time.run();

        assertThat(delivered).containsExactly(3L, 4L, 5L, 8L, 9L);
        assertThat(waiting).isEmpty();
        assertThat(skipped.getCount()).isZero();
    }

    @Test
    void shouldWaitForAnOpenTransactionHoweverLongItTakes() {
        stable = 1;
        feed.add(0, 3);
        time.run();
        feed.add(3, 4);
        time.run();
        assertThat(delivered).containsExactly(0L);

        nowNanos += Duration.ofHours(1).toNanos();
        stable = 4;
        waiting.remove(0).run();
        time.run();

        assertThat(delivered).containsExactly(0L, 1L, 2L, 3L);
        assertThat(waiting).isEmpty();
    }

    @Test
    void shouldSkipAndCountWhenItFallsBehind() {
        perRecord = PartitionFeed.BEHIND_MAX.dividedBy(2);
        stable = 100;
        feed.add(0, 100);
        time.run();
        stable = 101;
        feed.add(100, 101);
        time.run();

        assertThat(delivered).containsExactly(0L, 1L, 100L);
        assertThat(skipped.getCount()).isEqualTo(98);
    }

    @Test
    void shouldSkipAndCountWhatItCannotRead() {
        unreadable = 1;
        feed.add(0, 4);
        feed.add(6, 7);
        time.run();

        assertThat(delivered).containsExactly(0L, 6L);
        assertThat(skipped.getCount()).isEqualTo(3);
    }

    @Test
    void shouldBoundWhatItRemembers() {
        for (long i = 0; i < PartitionFeed.RANGES_MAX + 2; i++) {
            feed.add(2 * i, 2 * i + 1);
        }
        time.run();

        assertThat(delivered).hasSize(PartitionFeed.RANGES_MAX).startsWith(4L);
        assertThat(skipped.getCount()).isEqualTo(2);
    }
}
