package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrderedTasksTest {
    private final Deque<Runnable> pool = new ArrayDeque<>();
    private final OrderedTasks tasks = new OrderedTasks(pool::add);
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
            throw new IllegalStateException("failed");
        });
        tasks.execute(() -> ran.add("next"));

        assertThatThrownBy(pool.remove()::run).hasMessage("failed");
        pool.remove().run();

        assertThat(ran).containsExactly("next");
    }
}
