package io.holdfast.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.protocols.kafka.FetchReadAhead.Position;
import io.holdfast.storage.log.BufferPool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FetchReadAheadTest {
    private static final GroupId GROUP = new GroupId(new UUID(1, 0));
    private static final StoredBatches EARLY = new StoredBatches(ByteBuffer.allocate(0), 1);
    private static final StoredBatches LATE = new StoredBatches(ByteBuffer.allocate(0), 2);

    private final Counter usedBytes = new Counter();
    private final ResponseBuffers buffers =
            new ResponseBuffers(List.of(new BufferPool(100, 10)), usedBytes, MemoryShare.of(1 << 20));
    private final ResponseMemory response = new ResponseMemory(buffers, MemoryGrant.UNLIMITED, true);
    private final List<Runnable> expiries = new ArrayList<>();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            expiries.add(task);
            return super.schedule(task, 1, TimeUnit.DAYS);
        }
    };
    private final FetchReadAhead ahead = new FetchReadAhead(2, buffers, Runnable::run, timer);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private void start(long offset) {
        ahead.start(new Position(GROUP, offset), 100, FetchReadAheadTest::early);
    }

    private static StoredBatches early(ResponseMemory memory) {
        memory.take(100);
        return EARLY;
    }

    private StoredBatches take(long offset, int bytesMax) {
        return ahead.takeOr(
                        new Position(GROUP, offset), bytesMax, response, () -> CompletableFuture.completedFuture(LATE))
                .join();
    }

    private void assertOnlyTheResponseHasBuffers(int count) {
        assertThat(usedBytes.getCount()).isEqualTo(100L * count);
        response.close();
        assertThat(usedBytes.getCount()).isZero();
    }

    @Test
    void shouldGiveAReadOnceAndOnlyIfItIsSmallEnough() {
        start(10);
        start(20);
        assertThat(List.of(take(11, 100), take(10, 100), take(10, 100), take(20, 99)))
                .containsExactly(LATE, EARLY, LATE, LATE);
        assertOnlyTheResponseHasBuffers(1);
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
        assertOnlyTheResponseHasBuffers(2);
    }

    @Test
    void shouldReadAgainAfterAFailure() {
        ahead.start(new Position(GROUP, 10), 100, memory -> {
            memory.take(100);
            throw new IllegalStateException();
        });
        assertThat(take(10, 100)).isEqualTo(LATE);
        assertOnlyTheResponseHasBuffers(1);
    }

    @Test
    void shouldFreeAForgottenReadOnlyAfterItHasEnded() {
        List<Runnable> tasks = new ArrayList<>();
        new FetchReadAhead(2, buffers, tasks::add, timer)
                .start(new Position(GROUP, 10), 100, FetchReadAheadTest::early);

        expiries.get(0).run();
        tasks.get(0).run();

        assertThat(usedBytes.getCount()).isZero();
    }
}
