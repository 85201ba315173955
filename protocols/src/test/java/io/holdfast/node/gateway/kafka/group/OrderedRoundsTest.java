package io.holdfast.node.gateway.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OrderedRoundsTest {
    private final List<String> started = new ArrayList<>();
    private final OrderedRounds<String> rounds = new OrderedRounds<>(Runnable::run);

    private CompletableFuture<String> run(String name, String action, CompletableFuture<String> end) {
        return rounds.run(name, () -> {
            started.add(action);
            return end;
        });
    }

    @Test
    void shouldStartTogetherWhatCameMeanwhile() {
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletableFuture<String> second = new CompletableFuture<>();
        CompletableFuture<String> result = run("a", "1", first);
        run("a", "2", second);
        run("a", "3", new CompletableFuture<>());
        run("b", "other", new CompletableFuture<>());
        assertThat(started).containsExactly("1", "other");

        first.complete("done");
        assertThat(result).isCompletedWithValue("done");
        assertThat(started).containsExactly("1", "other", "2", "3");

        run("a", "4", new CompletableFuture<>());
        second.complete("");
        assertThat(started).as("3 is still in progress").doesNotContain("4");
    }

    @Test
    void shouldGoOnAfterAFailure() {
        CompletableFuture<String> failed = rounds.run("a", () -> {
            throw new IllegalStateException("wrong");
        });
        assertThat(failed).isCompletedExceptionally();
        assertThat(run("a", "next", CompletableFuture.completedFuture("ok"))).isCompletedWithValue("ok");
    }
}
