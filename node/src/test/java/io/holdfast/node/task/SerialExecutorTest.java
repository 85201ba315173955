package io.holdfast.node.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {
    private final Deque<Runnable> pool = new ArrayDeque<>();
    private final SerialExecutor tasks = new SerialExecutor(pool::add);
    private final List<String> ran = new ArrayList<>();

    @Test
    void shouldRunOnTheCallerOnlyWhileNothingWaits() {
        assertThat(tasks.runIfIdle(() -> ran.add("here"))).isTrue();
        assertThat(pool).isEmpty();

        tasks.execute(() -> ran.add("pool"));
        assertThat(tasks.runIfIdle(() -> ran.add("overtakes"))).isFalse();
        pool.remove().run();

        assertThat(tasks.runIfIdle(() -> ran.add("here again"))).isTrue();
        assertThat(ran).containsExactly("here", "pool", "here again");
    }

    @Test
    void shouldGiveThePoolWhatArrivesDuringATaskOfTheCaller() {
        tasks.runIfIdle(() -> {
            tasks.execute(() -> ran.add("later"));
            assertThat(pool).isEmpty();
        });

        assertThat(ran).isEmpty();
        pool.remove().run();
        assertThat(ran).containsExactly("later");
    }

    @Test
    void shouldGoOnAfterATaskHasFailed() {
        tasks.execute(() -> {
            throw new IllegalStateException("logged");
        });
        tasks.execute(() -> {
            throw new AssertionError("failed");
        });
        tasks.execute(() -> ran.add("next"));

        assertThatThrownBy(pool.remove()::run).hasMessage("failed");
        pool.remove().run();

        assertThat(ran).containsExactly("next");
    }

    @Test
    void shouldLetACallerRunWhatWaitsForThePoolWithoutNesting() {
        tasks.execute(() -> ran.add("first"));
        tasks.execute(() -> ran.add("second"));

        tasks.run(() -> {
            tasks.run(() -> ran.add("inner"));
            ran.add("outer");
        });

        assertThat(ran).containsExactly("first", "second", "outer", "inner");
        assertThat(pool).hasSize(1);
    }

    @Test
    void shouldRunOnceMoreForAllCallsDuringARun() {
        AtomicReference<Runnable> wakeUp = new AtomicReference<>();
        wakeUp.set(SerialExecutor.coalescing(() -> {
            ran.add("begins");
            if (ran.size() == 1) {
                wakeUp.get().run();
                wakeUp.get().run();
            }
            ran.add("ends");
        }));

        wakeUp.get().run();

        assertThat(ran).containsExactly("begins", "ends", "begins", "ends");
    }

    @Test
    void shouldDropTasksWhenThePoolHasStopped() {
        SerialExecutor stopped = new SerialExecutor(task -> {
            throw new RejectedExecutionException();
        });

        stopped.execute(() -> ran.add("dropped"));
        stopped.run(() -> ran.add("here"));

        assertThat(ran).containsExactly("here");
    }

    @Test
    void shouldKeepTheOrderOfEachThreadAndLoseNoTask() throws InterruptedException {
        int each = 20_000;
        ExecutorService threads = Executors.newFixedThreadPool(5);
        SerialExecutor serial = new SerialExecutor(threads);
        List<Executor> ways = List.of(serial, serial::run, task -> {
            if (!serial.runIfIdle(task)) {
                serial.execute(task);
            }
        });
        List<Integer> numbers = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(3 * each);

        for (int from : List.of(0, each, 2 * each)) {
            threads.execute(() -> IntStream.range(from, from + each)
                    .forEach(number -> ways.get(number % 3).execute(() -> {
                        numbers.add(number);
                        done.countDown();
                    })));
        }
        done.await();
        threads.shutdown();

        numbers.sort(Comparator.comparing(number -> number / each));
        assertThat(numbers).isEqualTo(IntStream.range(0, 3 * each).boxed().toList());
    }
}
