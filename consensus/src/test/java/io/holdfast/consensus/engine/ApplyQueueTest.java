package io.holdfast.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ApplyQueueTest {
    private final Queue<Runnable> workers = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final ApplyQueue queue = new ApplyQueue(workers::add, () -> events.add("wake"));

    @Test
    void shouldWakeOneWorkerAndTheLoopOnceForManySmallPortions() {
        add("a");
        queue.start();
        add("b");
        queue.start();

        workers.remove().run();
        queue.finish();

        assertThat(workers).isEmpty();
        assertThat(events).containsExactly("a", "b", "wake", "after a", "after b");
    }

    @Test
    void shouldNotLetABlockedWorkerHoldUpOtherReplicas() {
        Runnable turnWhileBlocked = () -> {
            queue.start();
            workers.remove().run();
            queue.finish();
        };
        add("a");
        queue.add(turnWhileBlocked, 0, () -> {});
        add("b");
        queue.start();

        workers.remove().run();

        assertThat(events).startsWith("a", "b", "wake", "after a", "after b");
    }

    private void add(String name) {
        queue.add(() -> events.add(name), 100, () -> events.add("after " + name));
    }
}
