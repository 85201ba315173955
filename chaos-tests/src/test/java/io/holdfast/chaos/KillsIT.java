package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.client.HoldfastClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SIGKILL of everything that can be killed, under load: nothing acknowledged may be lost, doubled or out of order. */
@Tag("both-engines")
@Tag("loss")
class KillsIT {
    private static final String TOPIC = "kills";
    private static final int PARTITIONS = 3;
    private static final long SEED = Seeds.first();
    private static final Duration PATIENCE = TestCluster.PATIENCE;

    private enum Victim {
        LEADER,
        FOLLOWER,
        METADATA_LEADER,
        TWO,
        ALL
    }

    @Test
    void shouldLoseAndDoubleNothingInOneKillOfEachKind() throws Exception {
        assertThat(killUnderLoad(List.of(Victim.values()), false)).isEqualTo(8);
    }

    @Test
    @Tag("slow")
    void shouldLoseAndDoubleNothingWhateverIsKilled() throws Exception {
        List<Victim> victims = new ArrayList<>(Collections.nCopies(4, Victim.LEADER));
        victims.addAll(Collections.nCopies(3, Victim.FOLLOWER));
        victims.addAll(Collections.nCopies(3, Victim.METADATA_LEADER));
        victims.addAll(Collections.nCopies(2, Victim.TWO));
        victims.addAll(Collections.nCopies(2, Victim.ALL));

        assertThat(killUnderLoad(victims, true)).isGreaterThanOrEqualTo(20);
    }

    /** Kills the victims in a random order, and checks the log. Returns the number of killed processes. */
    private static int killUnderLoad(List<Victim> victims, boolean startsUnderFullLoad) throws Exception {
        Random random = new Random(SEED);
        List<Victim> plan = new ArrayList<>(victims);
        Collections.shuffle(plan, random);
        int kills = 0;
        try (TestCluster cluster = TestCluster.start(3, TestCluster.SMALL_LOGS);
                HoldfastClient client = cluster.connect()) {
            client.topics().create(TOPIC, PARTITIONS, 3);
            try (KeyedLoad load = new KeyedLoad(client, TOPIC, 12, 2000, 200)) {
                load.awaitProgress(500, PATIENCE);
                for (Victim victim : plan) {
                    List<Integer> nodes = choose(victim, cluster, client, random);
                    nodes.parallelStream().forEach(node -> cluster.node(node).kill());
                    kills += nodes.size();
                    if (nodes.size() == 1) {
                        load.awaitProgress(200, PATIENCE);
                    } else {
                        Thread.sleep(random.nextInt(300)); // no majority: nothing can be awaited
                    }
                    if (!startsUnderFullLoad) {
                        load.slowDown();
                    }
                    cluster.startAll();
                    load.awaitProgress(300, PATIENCE);
                }
                load.finish();
                assertThat(load.failures()).isEmpty();
                assertThat(LogChecker.check(cluster, client, load, TOPIC, PARTITIONS))
                        .isEmpty();
                System.out.println(kills + " kills, " + load.acknowledgedCount()
                        + " records acknowledged, nothing lost or doubled");
            }
            cluster.passed();
        }
        return kills;
    }

    private static List<Integer> choose(Victim victim, TestCluster cluster, HoldfastClient client, Random random) {
        List<Integer> all = new ArrayList<>(List.of(1, 2, 3));
        switch (victim) {
            case LEADER -> {
                return List.of(cluster.leaderOf(client, TOPIC, random.nextInt(PARTITIONS)));
            }
            case FOLLOWER -> {
                all.remove(Integer.valueOf(cluster.leaderOf(client, TOPIC, random.nextInt(PARTITIONS))));
                return List.of(all.get(random.nextInt(2)));
            }
            case METADATA_LEADER -> {
                return List.of(cluster.metadataLeader(client));
            }
            case TWO -> {
                all.remove(random.nextInt(3));
                return all;
            }
            default -> {
                return all;
            }
        }
    }
}
