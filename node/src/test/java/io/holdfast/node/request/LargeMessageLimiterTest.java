package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LargeMessageLimiterTest {
    private final LargeMessageLimiter work = new LargeMessageLimiter(10, 1, 40, MemoryShare.of(1 << 20), Runnable::run);

    @Test
    void shouldLetLargeStepsWaitUpToTheLimitAndPassOnTheTurnOfAFailedOne() {
        CompletableFuture<String> first = new CompletableFuture<>();
        work.run(100, () -> first).cancel(false);
        CompletableFuture<String> throwing = work.run(20, () -> {
            throw Refusal.invalid("wrong");
        });
        CompletableFuture<String> waiting = quick(20);

        assertThat(waiting).isNotDone();
        assertThat(quick(11)).isCompletedExceptionally();
        assertThat(quick(10)).isCompleted();

        first.completeExceptionally(new IllegalStateException());

        assertThat(throwing).isCompletedExceptionally();
        assertThat(waiting).isCompleted();
        assertThat(quick(100)).isCompleted();
    }

    private CompletableFuture<String> quick(int bytes) {
        return work.run(bytes, () -> CompletableFuture.completedFuture("done"));
    }
}
