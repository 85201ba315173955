package io.holdfast.node.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FutureSequencerTest {
    @Test
    void shouldKeepTheOrderOfManyStepsBehindOneThatWaits() {
        FutureSequencer sequencer = new FutureSequencer(Runnable::run);
        CompletableFuture<Void> first = new CompletableFuture<>();
        List<Integer> steps = IntStream.range(0, 50_000).boxed().toList();
        List<Integer> ran = new ArrayList<>();
        sequencer.add(() -> first);
        steps.forEach(step -> sequencer.add(() -> CompletableFuture.completedFuture(ran.add(step))));
        CompletableFuture<Void> empty = sequencer.whenEmpty();
        assertThat(ran).isEmpty();
        assertThat(empty).isNotDone();

        first.completeExceptionally(new IllegalStateException());

        assertThat(ran).isEqualTo(steps);
        assertThat(empty).isCompleted();
        assertThat(sequencer.whenEmpty()).isNull();
    }
}
