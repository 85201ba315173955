package io.holdfast.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointQueueTest {
    private final List<Runnable> threads = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private long now;
    private final CheckpointQueue queue =
            new CheckpointQueue(threads::add, () -> now, nanos -> steps.add("pause " + nanos));

    @Test
    void shouldRunOneAtATimeWithPauses() {
        queue.addForJournal(checkpoint("short", 100));
        queue.addForJournal(checkpoint("unchanged", 0));
        queue.addForJournal(checkpoint("long", CheckpointQueue.PAUSE_NANOS_MAX));
        assertThat(threads).hasSize(1);

        threads.remove(0).run();

        assertThat(steps)
                .containsExactly(
                        "short",
                        "pause 300",
                        "unchanged",
                        "pause 0",
                        "long",
                        "pause " + CheckpointQueue.PAUSE_NANOS_MAX);
        assertThat(threads).isEmpty();
        queue.request(checkpoint("later", 0));
        assertThat(threads).hasSize(1);
    }

    @Test
    void shouldLetRequestsAndTheJournalTakeTurns() {
        List.of("a", "b", "c").forEach(name -> queue.addForJournal(checkpoint(name, 0)));
        List.of("1", "2").forEach(name -> queue.request(checkpoint(name, 0)));

        threads.remove(0).run();

        assertThat(steps).filteredOn(step -> !step.startsWith("pause")).containsExactly("a", "1", "b", "2", "c");
    }

    @Test
    void shouldHurryWhileACheckpointIsLate() {
        queue.addForJournal(checkpoint("slow", CheckpointQueue.LATE_NANOS));
        List.of("a", "b").forEach(name -> queue.addForJournal(checkpoint(name, 1)));

        threads.remove(0).run();

        assertThat(steps).containsExactly("slow", "a", "b", "pause 3");
        assertThat(threads).as("the second thread").hasSize(1);
    }

    private Runnable checkpoint(String name, long nanos) {
        return () -> {
            steps.add(name);
            now += nanos;
        };
    }
}
