package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.holdfast.chaos.copies.LostMajority;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second site is backed up, and loses its majority, like any other cluster. */
class MirrorRecoveryIT {
    private static final List<String> TOPICS = List.of("orders", "jobs");
    private static final int SURVIVOR = 3;

    @Test
    void shouldRestoreTheBackupOfAMirrorAsOrdinaryTopics(@TempDir Path folder) throws Exception {
        try (MirrorSite main = new MirrorSite(EmbeddedCluster.start(1, List.of()));
                MirrorSite standby = new MirrorSite(EmbeddedCluster.start(1, List.of()));
                MirrorSite restored = new MirrorSite(EmbeddedCluster.start(1, List.of()))) {
            create(main);
            try (var mirror = standby.mirror(main, "*")) {
                work(main, "a", "b", "c");
                awaitCopy(main, standby);
                standby.run(0, "backup create " + folder);
                work(main, "d", "e", "f");
                awaitCopy(main, standby);
                standby.run(0, "backup create " + folder);
            }

            restored.run(0, "backup restore " + folder);

            assertContinues(main, restored);
        }
    }

    @Test
    void shouldCopyAgainWhatARecoveredMirrorHasLost() throws Exception {
        EmbeddedCluster nodes = EmbeddedCluster.start(3, List.of());
        try (MirrorSite standby = new MirrorSite(nodes);
                MirrorSite main = new MirrorSite(EmbeddedCluster.start(1, List.of()))) {
            create(main);
            try (var mirror = standby.mirror(main, "*")) {
                work(main, "a", "b", "c");
                awaitCopy(main, standby);
                LostMajority.awaitEqualReplicas(nodes, standby.client());
                nodes.stop(SURVIVOR);
                work(main, "d", "e", "f");
                awaitCopy(main, standby);
                nodes.stopNodes();

                LostMajority.recoverMetadata(nodes, SURVIVOR);
                LostMajority.recoverPartitions(nodes, standby.client(), SURVIVOR);

                assertThat(standby.client()
                                .topics()
                                .offsets("orders", Position.latest())
                                .get(0))
                        .isLessThanOrEqualTo(6);
                assertThatThrownBy(() -> standby.send("orders", "own")).hasMessageContaining("read-only mirror");
                awaitCopy(main, standby);
            }
            standby.promote(main, "*");

            assertContinues(main, standby);
        }
    }

    private static void create(MirrorSite main) {
        HoldfastClient client = main.client();
        client.topics().create("orders", 1, 1);
        client.topics()
                .create(
                        "jobs",
                        TopicConfig.builder().stream(StreamConfig.builder()
                                        .settled(SettledRetention.WORK_QUEUE)
                                        .build())
                                .build());
        TOPICS.forEach(topic -> client.queueGroups()
                .create(topic, "workers", QueueGroupConfig.builder().build()));
        client.consumerGroups().create("audit", ConsumerGroupConfig.builder().build());
    }

    /** Sends the values to both topics. The workers finish the two oldest records, and the consumer group reads all. */
    private static void work(MirrorSite main, String... values) {
        for (String topic : TOPICS) {
            main.send(topic, values);
            main.run(0, "consume " + topic + " --queue workers --follow -n 2");
        }
        main.client().consumerGroups().seek("audit", List.of(new SeekTarget("orders", 0, Position.latest(), "")));
        long first = main.client().streams().describe("jobs").firstOffset();
        await(
                "the removal of finished jobs",
                PATIENCE,
                () -> main.records("jobs").get(0).offset() == first);
    }

    private static void awaitCopy(MirrorSite main, MirrorSite standby) {
        TOPICS.forEach(topic -> standby.awaitEqual(main, topic));
        await("the positions", PATIENCE, () -> positions(standby).equals(positions(main)));
    }

    private static List<Long> positions(MirrorSite site) {
        HoldfastClient client = site.client();
        return Stream.concat(
                        TOPICS.stream()
                                .map(topic -> client.queueGroups()
                                        .describe(topic, "workers")
                                        .partitions()
                                        .get(0)
                                        .floor()),
                        client.consumerGroups().describe("audit").partitions().stream()
                                .map(ConsumerGroupDescription.Partition::committed))
                .toList();
    }

    private static void assertContinues(MirrorSite main, MirrorSite copy) {
        assertThat(positions(copy)).isEqualTo(positions(main));
        for (String topic : TOPICS) {
            assertThat(copy.log(topic)).isEqualTo(main.log(topic));
            assertThat(copy.records(topic))
                    .extracting(ReceivedRecord::appendTimeMs)
                    .isEqualTo(Lists.transform(main.records(topic), ReceivedRecord::appendTimeMs));
            copy.send(topic, "own");
            assertThat(copy.client().topics().offsets(topic, Position.latest())).containsExactly(7L);
            assertThat(copy.run(0, "consume " + topic + " --queue workers --follow -n 3")
                            .lines())
                    .containsExactly("e", "f", "own");
        }
    }
}
