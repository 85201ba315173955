package io.holdfast.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class LoopThreadTest {
    private final CompletableFuture<String> source = new CompletableFuture<>();
    private final CompletableFuture<String> result = LoopThread.offLoop(source);

    private void completeOnLoop(Executor workers) throws InterruptedException {
        Thread loop = new LoopThread("loop", () -> source.complete("a"), workers);
        loop.start();
        loop.join();
    }

    @Test
    void shouldLetAWorkerCompleteTheResult() throws InterruptedException {
        List<Runnable> tasks = new ArrayList<>();
        completeOnLoop(tasks::add);
        assertThat(result).isNotDone();

        tasks.forEach(Runnable::run);
        assertThat(result).isCompletedWithValue("a");
    }

    @Test
    void shouldCompleteTheResultAfterTheWorkersHaveStopped() throws InterruptedException {
        completeOnLoop(task -> {
            throw new RejectedExecutionException();
        });

        assertThat(result).isCompletedWithValue("a");
    }

    @Test
    void shouldStayOnAThreadThatMayBlock() {
        source.complete("a");

        assertThat(result).isCompletedWithValue("a");
    }
}
