package io.holdfast.node.thinclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.request.ConnectionMemory;
import io.holdfast.node.thinclient.DeliveryWindow.Progress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeliveryWindowTest {
    private final ConnectionMemory memory = ConnectionMemory.unlimited();
    private final AtomicLong nanos = new AtomicLong();
    private final DeliveryWindow window =
            new DeliveryWindow(0, memory.port(0, 1, 0, false).accept(), nanos::get);

    private int roundTrip() {
        int room = window.room();
        window.add(new long[room], room, new Progress());
        assertThat(window.room()).isZero();
        window.acknowledge(window.processed() + room);
        return room;
    }

    private void pass(int seconds) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void shouldGrowForAFastClientUpToItsLimit() {
        assertThat(IntStream.range(0, 7).map(i -> roundTrip()).toArray())
                .containsExactly(1, 9, 81, 729, 6_561, 10_000, 10_000);
    }

    @Test
    void shouldStaySmallForASlowClient() {
        for (int processed = 1; processed <= 5; processed++) {
            window.add(new long[window.room()], 0, new Progress());
            pass(10);
            window.acknowledge(processed);
            assertThat(window.room()).isBetween(1, 2);
        }
    }

    @Test
    void shouldShrinkWhenTheClientBecomesSlow() {
        IntStream.range(0, 10).forEach(i -> roundTrip());

        pass(2);

        assertThat(window.room()).isOne();
    }

    @Test
    void shouldLimitTheBytesOfLargeRecords() {
        IntStream.range(0, 10).forEach(i -> roundTrip());

        window.add(new long[8], 8 << 20, new Progress());

        assertThat(window.room()).isZero();
    }

    @Test
    void shouldTurnACountIntoTheOffsetsOfPartitions() {
        Progress a = new Progress();
        Progress b = new Progress();
        window.add(new long[] {3, 9}, 0, a);
        window.add(new long[] {40, 45, 46}, 0, b);

        window.acknowledge(3);
        window.acknowledge(1);

        assertThat(List.of(a.processed, b.processed)).containsExactly(10L, 41L);
        assertThat(memory.share().used()).isPositive();
        window.close();
        assertThat(memory.share().used()).isZero();
    }

    @Test
    void shouldLimitTheBytesOfAChosenWindowToo() {
        DeliveryWindow chosen = new DeliveryWindow(1_000, ConnectionMemory.UNLIMITED, nanos::get);

        chosen.add(new long[8], 8 << 20, new Progress());

        assertThat(chosen.room()).isZero();
    }

    @Test
    void shouldTakeBackTheRecordsThatAreNotKept() {
        Progress a = new Progress();
        Progress b = new Progress();
        b.processed = 40;
        window.add(new long[] {3, 9, 12}, 0, a);
        window.add(new long[] {40, 45}, 0, b);
        window.acknowledge(1);

        window.rewind(2, 0);

        assertThat(List.of(a.delivered, b.delivered)).containsExactly(10L, 40L);
        window.add(new long[] {40}, 0, b);
        window.acknowledge(3);
        assertThat(List.of(a.processed, b.processed)).containsExactly(10L, 41L);
        assertThat(memory.share().used()).isZero();
    }

    @Test
    void shouldCountAStallOnlyWhileTheClientHasRecords() {
        pass(100);
        window.add(new long[2], 0, new Progress());
        pass(7);
        assertThat(window.stalled()).hasSeconds(7);

        window.acknowledge(1);
        pass(2);
        assertThat(window.stalled()).hasSeconds(2);

        window.acknowledge(2);
        pass(100);
        assertThat(window.stalled()).isZero();
    }
}
