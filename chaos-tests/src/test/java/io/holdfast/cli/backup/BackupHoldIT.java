package io.holdfast.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.TestCluster;
import io.holdfast.client.BackupCuts;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.Compaction;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The hold of a backup, on three nodes. */
@Tag("both-engines")
class BackupHoldIT {
    private static final Duration BRIEF = Duration.ofSeconds(1);
    private static final TopicPartition AGING = TopicPartition.of("aging", 0);
    private static final TopicPartition STATES = TopicPartition.of("states", 0);

    @Test
    void shouldKeepRecordsUnderEachLeaderAndEndWhenItIsAbandoned() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3, List.of());
                HoldfastClient client = cluster.connect();
                HoldfastClient patient =
                        HoldfastClient.connect(ClientSettings.builder(String.join(",", cluster.addresses()))
                                .requestTimeout(TestCluster.PATIENCE)
                                .build())) {
            client.topics()
                    .create(
                            "aging",
                            TopicConfig.builder().partitions(1).retainFor(BRIEF).build());
            client.topics()
                    .create(
                            "states",
                            TopicConfig.builder()
                                    .partitions(1)
                                    .compaction(Compaction.builder()
                                            .after(Duration.ZERO)
                                            .within(BRIEF)
                                            .build())
                                    .build());
            BackupCuts cuts = patient.backups().cuts();
            long generation = cuts.hold(1, false);
            ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
            renewals.scheduleWithFixedDelay(() -> cuts.hold(1, false), 1, 1, TimeUnit.SECONDS);
            try {
                write(client);
                for (int node = 1; node <= 3; node++) {
                    cluster.kill(node);
                    assertThat(cuts.take(Duration.ofSeconds(30)).logs())
                            .map(log -> log.partitions().get(0).end())
                            .containsExactly(2L, 2L);
                    cluster.startKilled();
                }
                assertThatThrownBy(() -> client.topics().trim(AGING, 1))
                        .hasMessageContaining("kept for a running backup");
                assertThat(cuts.hold(1, false)).isEqualTo(generation);
                assertThat(List.of(batches(client, AGING), batches(client, STATES)))
                        .containsOnly(2);
            } finally {
                renewals.shutdown();
            }

            TestCluster.await(
                    "the records to go",
                    TestCluster.PATIENCE.plusMinutes(1),
                    () -> client.topics().offset(AGING, Position.earliest()) == 2 && batches(client, STATES) == 1);
            assertThat(cuts.hold(1, false)).isNotEqualTo(generation);
            cluster.passed();
        }
    }

    private static void write(HoldfastClient client) {
        try (Producer producer = client.newTransactionalProducer("writer");
                Transaction transaction = producer.beginTransaction()) {
            for (String topic : List.of("aging", "aging", "states", "states")) {
                transaction
                        .send(ProducerRecord.of(topic, "key".getBytes(UTF_8), new byte[1]))
                        .join();
            }
            transaction.commit();
        }
    }

    private static int batches(HoldfastClient client, TopicPartition partition) {
        return client.backups().read(partition, 0, 2, 1000).batches().size();
    }
}
