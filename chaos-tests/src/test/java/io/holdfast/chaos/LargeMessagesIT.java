package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages of 10 MB on three nodes with the default settings and heap. */
@Tag("both-engines")
class LargeMessagesIT extends SharedCluster {
    /** More than a heap holds. */
    private static final int BURST = 60;

    @BeforeAll
    static void start() throws IOException {
        share(List.of());
    }

    /** A leader on Ratis knows only a part of a payload that it has proposed, and all of one that it has received. */
    @Test
    void shouldLetAFollowerCatchUpFromALeaderThatWasAFollower() throws IOException {
        at(1, "copied").create().publish(LargeTopic.DATA);
        int first = cluster.leaderOf(client, "copied", 0);
        int second = first % 3 + 1;
        int behind = second % 3 + 1;
        cluster.node(behind).kill();
        at(second, "copied").publish(LargeTopic.DATA);
        at(second, "copied").publish(LargeTopic.DATA);

        cluster.node(first).kill();
        cluster.restart(behind);
        assertThat(at(behind, "copied").pullsData()).isTrue();
        cluster.node(second).kill();
        cluster.restart(first);

        assertThat(at(behind, "copied").pullsData()).isTrue();
        assertThat(at(first, "copied").pullsData()).isTrue();
        cluster.restart(second);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void shouldSurviveABurst(int topics) throws Exception {
        IntFunction<LargeTopic> topic = i -> at(i % 3 + 1, "burst-" + topics + "-" + i % topics);
        IntStream.range(0, topics).mapToObj(topic).forEach(LargeTopic::create);

        atOnce(BURST / 2, i -> topic.apply(i).publish(LargeTopic.DATA));
        atOnce(BURST, i -> assertThat(topic.apply(i).pullsData()).isTrue());

        assertThat(List.of(1, 2, 3)).allMatch(node -> cluster.node(node).isRunning());
    }

    private static void atOnce(int clients, IntConsumer call) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            for (Future<?> one : IntStream.range(0, BURST)
                    .mapToObj(i -> threads.submit(() -> call.accept(i)))
                    .toList()) {
                one.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static LargeTopic at(int node, String id) {
        return new LargeTopic(cluster.channel(node), id);
    }
}
