package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Compaction;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics that keep the last record of each key. */
class CompactionIT extends HealthyCluster {
    private static final Duration PATIENCE = TestCluster.PATIENCE;

    @BeforeAll
    static void start() throws Exception {
        share(3, CompactedRecords.SMALL_SEGMENTS);
    }

    @Test
    void shouldLetTombstonesGoToo() {
        CompactedRecords records = new CompactedRecords(
                cluster, client, "deleted", Compaction.builder().keepTombstones(Duration.ofSeconds(2)));
        records.produce(800, new Random(3), true);
        records.deleteOne();
        records.produce(1, new Random(3), false); // the last record of a log stays

        records.awaitEverywhere(false);

        try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of("readers", "deleted"))) {
            TestCluster.await("no lag", PATIENCE, () -> {
                consumer.poll(Duration.ofMillis(100));
                consumer.commit();
                return client.consumerGroups().describe("readers").partitions().stream()
                        .allMatch(partition -> partition.committed() != null && partition.lag() == 0);
            });
        }
        client.topics().delete("deleted");
    }

    /** A group's records stay until it has settled them; one that comes later finds only what is left. */
    @Test
    void shouldDeliverWhatIsLeftToQueueGroups() {
        CompactedRecords records = new CompactedRecords(cluster, client, "worked", Compaction.builder());
        client.queueGroups()
                .create("worked", "early", QueueGroupConfig.builder().build());
        records.produce(400, new Random(5), false);
        List<Long> early = new ArrayList<>();
        try (QueueConsumer consumer = client.newQueueConsumer(QueueSettings.of("worked", "early"))) {
            for (int i = 0; i < 400; i++) {
                QueueDelivery delivery = consumer.poll(PATIENCE);
                assertThat(delivery).as("delivery %s of 400", i).isNotNull();
                early.add(delivery.record().offset());
                delivery.accept().join();
            }
        }
        assertThat(early).doesNotHaveDuplicates();
        records.awaitEverywhere(true);

        client.queueGroups().create("worked", "late", QueueGroupConfig.builder().build());
        assertThat(client.queueGroups()
                        .explain(TopicPartition.of("worked", 0), early.get(0), "late")
                        .explanation()
                        .get(0))
                .contains("compaction");
        List<String> left = records.expected(true);
        assertThat(client.queueGroups()
                        .describe("worked", "late")
                        .partitions()
                        .get(0)
                        .ready())
                .isEqualTo(left.size());
        assertThat(CommandLineRun.run(0, "topic", "delete", "worked", "--plan", "-a", cluster.address(1)))
                .contains(", " + left.size() + " records");
        List<String> late = new ArrayList<>();
        try (QueueConsumer consumer = client.newQueueConsumer(QueueSettings.of("worked", "late"))) {
            while (late.size() < left.size()) {
                QueueDelivery delivery = consumer.poll(PATIENCE);
                assertThat(delivery).as("after %s", late).isNotNull();
                ReceivedRecord record = delivery.record();
                late.add(CompactedRecords.line(record));
                delivery.accept().join();
            }
        }
        assertThat(late).containsExactlyInAnyOrderElementsOf(left);
        TestCluster.await(
                "the late group to be done",
                PATIENCE,
                () -> client.queueGroups().describe("worked", "late").partitions().stream()
                        .allMatch(partition -> partition.floor() == partition.end()));
    }

    /** Offsets come back with the gaps between them, the second time only what is new. */
    @Test
    void shouldComeBackOutOfABackup(@TempDir Path temporary) throws Exception {
        CompactedRecords records = new CompactedRecords(cluster, client, "saved", Compaction.builder());
        Random random = new Random(9);
        records.produce(300, random, true);
        records.awaitEverywhere(true);
        Path folder = temporary.resolve("backups");
        String address = cluster.address(1);
        CommandLineRun.run(0, "backup", "create", folder.toString(), "-a", address);
        records.produce(300, random, true);
        records.awaitEverywhere(true);

        CommandLineRun.run(0, "backup", "create", folder.toString(), "-a", address);

        CommandLineRun.run(0, "backup", "verify", folder.toString());
        CommandLineRun.run(0, "backup", "restore", folder.toString(), "--topic", "saved=back", "-a", address);
        List<String> back = records.read("back", 1);
        assertThat(back).containsAll(records.expected(true)); // and what the first backup had
        assertThat(back.get(back.size() - 1))
                .isEqualTo(records.expected(true).get(records.expected(true).size() - 1));
        records.awaitEverywhere("back", true);

        CompactedRecords forgetful = new CompactedRecords(
                cluster, client, "forgetful", Compaction.builder().keepTombstones(Duration.ofMillis(1)));
        Path lines = Files.writeString(temporary.resolve("lines"), "a=1 one\nb=2 two\n");
        CommandLineRun.run(0, "produce", "forgetful", lines.toString(), "--key-separator", "=", "-a", address);
        CommandLineRun.run(
                0, "produce", "forgetful", Files.writeString(lines, "a\n").toString(), "--delete", "-a", address);
        Files.writeString(lines, "c=3 three\n"); // the last record of a log stays
        CommandLineRun.run(0, "produce", "forgetful", lines.toString(), "--key-separator", "=", "-a", address);
        TestCluster.await(
                "only what was not deleted", PATIENCE, () -> forgetful.read(1).equals(List.of("1 b 2", "3 c 3")));
        CommandLineRun.run(0, "backup", "create", folder.toString(), "-a", address);
        CommandLineRun.run(
                1, "backup", "create", folder.toString(), "-a", address); // what was deleted since may be gone
        client.topics().delete("forgetful");
    }

    @Test
    void shouldRefuseWhatMakesNoSense() {
        assertThatThrownBy(() -> client.topics()
                        .create(
                                "never",
                                TopicConfig.builder()
                                        .compaction(Compaction.builder()
                                                .within(Duration.ofMillis(10))
                                                .build())
                                        .build()))
                .isInstanceOf(HoldfastException.class)
                .hasMessageContaining("compaction.within");
    }
}
