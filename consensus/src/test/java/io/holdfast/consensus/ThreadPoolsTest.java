package io.holdfast.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ThreadPoolsTest {
    @Test
    void shouldCoalesceCallsUntilTheTaskStarts() {
        Queue<Runnable> pool = new ArrayDeque<>();
        AtomicInteger runs = new AtomicInteger();
        Runnable soon = ThreadPools.coalescing(pool::add, runs::incrementAndGet);

        soon.run();
        soon.run();
        pool.remove().run();
        assertThat(runs).hasValue(1);
        assertThat(pool).isEmpty();

        soon.run();
        assertThat(pool).hasSize(1);
    }
}
