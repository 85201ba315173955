package io.holdfast.consensus.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.tier.ObjectCache.Kind;
import io.holdfast.storage.tier.ObjectRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a reader finds that does not wait for its download. The cache has room for one piece. */
class ObjectCacheTest {
    private static final int BYTES = 1000;
    private static final ObjectRange WANTED = new ObjectRange("wanted", 0, BYTES, 0);
    private static final ObjectRange OTHER = new ObjectRange("other", 0, BYTES, 0);

    private final AtomicLong nanos = new AtomicLong();
    private volatile Runnable tick = () -> {};

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(0) {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            tick = task;
            return null;
        }
    };
    private final ObjectCache cache = new ObjectCache(
            () -> {
                throw new IOException("no access");
            },
            MemoryShare.of(BYTES),
            timer,
            nanos::get);

    @AfterEach
    void close() {
        cache.close();
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        tick.run();
    }

    private Refusal refusal(ObjectRange range) {
        return catchThrowableOfType(Refusal.class, () -> cache.get(range, Kind.PIECE));
    }

    private Refusal download(ObjectRange range) {
        Refusal refusal = refusal(range);
        Refusal.awaited(refusal).join();
        return refusal;
    }

    @Test
    void shouldKeepUnreadBytesForMinutesAndReadOnesForSeconds() {
        cache.downloadFrom(range -> ByteBuffer.allocate(range.bytes()));
        download(WANTED);

        pass(Duration.ofMinutes(5));
        assertThat(cache.get(WANTED, Kind.PIECE).remaining()).isEqualTo(BYTES);

        cache.finished(WANTED);
        pass(Duration.ofSeconds(1));
        assertThat(download(WANTED).precedence()).isZero();
    }

    @Test
    void shouldGivePrecedenceToBytesThatWereDroppedUnread() {
        cache.downloadFrom(range -> ByteBuffer.allocate(range.bytes()));
        assertThat(download(WANTED).precedence()).isZero();

        pass(Duration.ofSeconds(2));
        download(OTHER);

        assertThat(refusal(WANTED).precedence()).isPositive();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(10));
        assertThat(refusal(WANTED).precedence())
                .as("the download still waits for memory")
                .isZero();
    }

    @Test
    void shouldTellAFailingStoreFromAFailingNode() {
        assertThat(download(WANTED).isUnanswered()).isFalse();

        Refusal failure = refusal(WANTED);

        assertThat(failure.isOfTier()).isTrue();
        assertThat(failure.isDownloading()).isFalse();
        assertThat(failure.isUnanswered()).isFalse();
    }
}
