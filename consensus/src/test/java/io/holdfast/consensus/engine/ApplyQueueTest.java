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

    @Test
    void shouldAdmitPortionsOnlyAsWorkersTakeThem() {
        Runnable first = () -> events.add("first");
        Runnable second = () -> events.add("second");
        fill();

        assertThat(queue.admits(first, ApplyQueue.WAITING_BYTES_MAX, false)).isFalse();
        assertThat(queue.admits(second, 1, false)).isFalse();
        queue.finish();
        assertThat(events).isEmpty();
        workers.remove().run();
        queue.finish();

        assertThat(events).containsExactly("wake", "first");
        assertThat(queue.admits(second, 1, false)).isFalse();
        assertThat(queue.admits(first, ApplyQueue.WAITING_BYTES_MAX, false)).isTrue();
    }

    @Test
    void shouldAdmitNewLeadersBeforeFollowers() {
        Runnable elected = () -> events.add("elected");
        fill();
        queue.admits(() -> events.add("follower"), 1, false);
        queue.admits(elected, 1, false);
        queue.admits(elected, 1, true);

        workers.remove().run();
        queue.finish();

        assertThat(events).containsExactly("wake", "elected", "follower");
    }

    @Test
    void shouldPassOnTheTurnOfAReplicaThatHasClosed() {
        fill();
        queue.admits(() -> events.add("closed"), ApplyQueue.WAITING_BYTES_MAX, false);
        queue.admits(() -> events.add("open"), 1, false);
        workers.remove().run();

        queue.finish();
        queue.finish();

        assertThat(events).containsExactly("wake", "closed", "open");
    }

    private void fill() {
        queue.add(() -> {}, ApplyQueue.WAITING_BYTES_MAX, () -> {});
        queue.start();
    }

    private void add(String name) {
        queue.add(() -> events.add(name), 100, () -> events.add("after " + name));
    }
}
