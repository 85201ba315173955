package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.gateway.ReadAhead.Position;
import io.holdfast.v1.ReadResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
    private static final GroupId GROUP = new GroupId(new UUID(1, 0));
    private static final ReadResponse EARLY =
            ReadResponse.newBuilder().setNextOffset(1).build();
    private static final ReadResponse LATE =
            ReadResponse.newBuilder().setNextOffset(2).build();

    private final List<Runnable> expiries = new ArrayList<>();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            expiries.add(task);
            return super.schedule(task, 1, TimeUnit.DAYS);
        }
    };
    private final ReadAhead ahead = new ReadAhead(2, Runnable::run, timer);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private void start(long offset) {
        ahead.start(new Position(GROUP, offset), 100, () -> CompletableFuture.completedFuture(EARLY));
    }

    private ReadResponse take(long offset, int bytesMax) {
        return ahead.takeOr(new Position(GROUP, offset), bytesMax, () -> CompletableFuture.completedFuture(LATE))
                .join();
    }

    @Test
    void shouldGiveAReadOnceAndOnlyIfItIsSmallEnough() {
        start(10);
        start(20);
        assertThat(List.of(take(11, 100), take(10, 100), take(10, 100), take(20, 99)))
                .containsExactly(LATE, EARLY, LATE, LATE);
    }

    @Test
    void shouldKeepFewReadsAndForgetThoseThatNobodyTakes() {
        start(10);
        start(20);
        start(30);
        expiries.get(0).run();
        start(40);
        assertThat(List.of(take(10, 100), take(20, 100), take(30, 100), take(40, 100)))
                .containsExactly(LATE, EARLY, LATE, EARLY);
    }

    @Test
    void shouldReadAgainAfterAFailure() {
        ahead.start(new Position(GROUP, 10), 100, () -> CompletableFuture.failedFuture(new IllegalStateException()));
        assertThat(take(10, 100)).isEqualTo(LATE);
    }
}
