package io.holdfast.protocols.rabbitmq.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LineTest {
    @Test
    void shouldKeepTheOrderOfManyStepsBehindOneThatWaits() {
        Line line = new Line(Runnable::run);
        CompletableFuture<Void> first = new CompletableFuture<>();
        List<Integer> steps = IntStream.range(0, 50_000).boxed().toList();
        List<Integer> ran = new ArrayList<>();
        line.add(() -> first);
        steps.forEach(step -> line.add(() -> CompletableFuture.completedFuture(ran.add(step))));
        CompletableFuture<Void> empty = line.whenEmpty();
        assertThat(ran).isEmpty();
        assertThat(empty).isNotDone();

        first.completeExceptionally(new IllegalStateException());

        assertThat(ran).isEqualTo(steps);
        assertThat(empty).isCompleted();
        assertThat(line.whenEmpty()).isNull();
    }
}
