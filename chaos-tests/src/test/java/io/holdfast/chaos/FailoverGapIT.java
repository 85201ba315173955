package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How long a partition accepts no writes after its leader is killed. */
@Tag("both-engines")
@Tag("smoke")
class FailoverGapIT {
    private static final Duration PATIENCE = TestCluster.PATIENCE;

    /** No timeout ends during this test, so only followers that notice the dead process can elect a leader. */
    @Test
    void shouldGoOnLongBeforeTheElectionTimeout() throws Exception {
        List<String> patient = List.of("raft:", "  election-timeout-min: 10m", "  election-timeout-max: 20m");

        assertThat(measure(1, patient).get(0)).isLessThan(Duration.ofMinutes(1).toMillis());
    }

    @Test
    @Tag("slow")
    @Timeout(value = 30, unit = TimeUnit.MINUTES) // each kill is followed by the start of a node
    void shouldGoOnWithinASecondOfALeadersDeath() throws Exception {
        List<Double> gaps = measure(20, List.of());
        assertThat(gaps.get(gaps.size() / 2)).as("median of %s", gaps).isLessThan(1_000);
        assertThat(gaps.get(gaps.size() - 1)).as("worst of %s", gaps).isLessThan(2_000);
    }

    /** A send has 3 s for all its attempts, so the machine must be idle. */
    @Test
    @Tag("slow")
    void shouldFailNoSendOfRocketMqsDefaultProducer() throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("gap");
        ExecutorService senders = Executors.newCachedThreadPool();
        AtomicLong sent = new AtomicLong();
        Queue<String> failures = new ConcurrentLinkedQueue<>();
        try (TestCluster cluster = TestCluster.startWithAllPorts(3, List.of())) {
            producer.setNamesrvAddr(
                    Stream.of(1, 2, 3).map(cluster::rocketMqAddress).collect(Collectors.joining(";")));
            producer.start();
            for (int i = 0; i < 4; i++) {
                senders.execute(() -> {
                    while (!senders.isShutdown()) {
                        try {
                            producer.send(new Message("gap", new byte[100]));
                            sent.incrementAndGet();
                        } catch (Exception e) {
                            failures.add(e + ": " + e.getCause());
                        }
                    }
                });
            }
            awaitSends(sent);
            failures.clear(); // the first sends create the topic on cold nodes

            for (int node = 1; node <= 3; node++) {
                cluster.node(node).kill();
                awaitSends(sent);
                assertThat(List.copyOf(failures))
                        .as("after the kill of node %s", node)
                        .isEmpty();
                cluster.restart(node);
                awaitSends(sent);
                assertThat(List.copyOf(failures))
                        .as("after the start of node %s", node)
                        .isEmpty();
            }
            cluster.passed();
        } finally {
            senders.shutdownNow();
            producer.shutdown();
        }
    }

    private static void awaitSends(AtomicLong sent) {
        long target = sent.get() + 1000;
        RunningCluster.await(target + " sends", PATIENCE, () -> sent.get() >= target);
    }

    /** Gaps between acknowledgements around kills of the leader, in milliseconds, sorted. */
    private static List<Double> measure(int kills, List<String> settings) throws Exception {
        List<Double> gaps = new ArrayList<>();
        try (TestCluster cluster = TestCluster.start(3, settings);
                HoldfastClient client = cluster.connect()) {
            client.topics().create("gap", 1, 3);
            try (KeyedLoad load = new KeyedLoad(client, "gap", 1, 100, 100)) {
                load.awaitProgress(100, PATIENCE);
                for (int i = 0; i < kills; i++) {
                    int leader = cluster.leaderOf(client, "gap", 0);
                    load.takeLongestGapMs();
                    cluster.node(leader).kill();
                    load.awaitProgress(150, PATIENCE);
                    gaps.add(load.takeLongestGapMs());
                    cluster.restart(leader);
                    if (i + 1 < kills) {
                        load.awaitProgress(200, PATIENCE); // let it settle: leaders may move back
                    }
                }
                load.finish();
            }
            cluster.passed();
        }
        gaps.sort(null);
        System.out.printf(
                Locale.ROOT,
                "longest silence around %d kills of the leader: median %.0f ms, worst %.0f ms, all %s%n",
                kills,
                gaps.get(gaps.size() / 2),
                gaps.get(gaps.size() - 1),
                gaps.stream().map(Math::round).toList());
        return gaps;
    }
}
