package io.holdfast.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class InlineApplierTest {
    private final List<String> events = new ArrayList<>();
    private final Runnable wakeConnection = () -> events.add("wake");
    private long nowNanos;
    private final AtomicInteger pauses = new AtomicInteger();
    private final InlineApplier applier = new InlineApplier(() -> nowNanos, pauses);

    @Test
    void shouldApplyWhatCallersAwaitFirstAndWakeThemOnce() {
        add("follower", false, 1);
        add("a", true, 1);
        add("b", true, 1);

        assertThat(applier.applyAwaited()).isTrue();
        assertThat(applier.applyAwaited()).isFalse();
        events.add("flush");
        applier.finishTurn();

        assertThat(events).containsExactly("a", "b", "wake", "flush", "follower");
    }

    @Test
    void shouldLeaveToWorkersWhatDoesNotFitIntoTheTurn() {
        add("a", true, InlineApplier.NANOS_PER_TURN / 2);
        add("b", false, InlineApplier.NANOS_PER_TURN / 2);
        add("c", false, 1);
        applier.applyAwaited();
        nowNanos += 10 * InlineApplier.NANOS_PER_TURN; // the flush
        applier.finishTurn();

        add("d", false, 1);
        applier.finishTurn();

        assertThat(events).containsExactly("a", "wake", "b", "worker c", "d");
    }

    @Test
    void shouldApplyNothingWhileAnyReplicaCopies() {
        add("a", true, 1);
        applier.pause();
        applier.pause();
        applier.resume();
        add("b", false, 1);
        applier.resume();
        add("c", false, 1);
        applier.finishTurn();

        assertThat(events).containsExactly("worker a", "worker b", "c");
    }

    @Test
    void shouldApplyNothingWhileAReplicaOfAnotherLoopCopies() {
        InlineApplier otherLoop = new InlineApplier(() -> nowNanos, pauses);
        add("a", true, 1);
        otherLoop.pause();
        add("b", false, 1);
        applier.finishTurn();
        otherLoop.resume();
        add("c", false, 1);
        applier.finishTurn();

        assertThat(events).containsExactlyInAnyOrder("worker a", "worker b", "c");
    }

    private void add(String name, boolean isAwaited, long nanos) {
        applier.add(new InlineApplier.Portion() {
            @Override
            public boolean isAwaited() {
                return isAwaited;
            }

            @Override
            public boolean tryApply(BooleanSupplier hasTime) {
                events.add(name);
                nowNanos += nanos;
                if (isAwaited) {
                    WakeUps.wake(wakeConnection);
                }
                return true;
            }

            @Override
            public void handOver() {
                events.add("worker " + name);
            }
        });
    }
}
