package io.holdfast.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.TestCluster;
import io.holdfast.client.BackupCut;
import io.holdfast.client.Compaction;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.testing.EmbeddedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens between a cut without a hold and its copy. */
class OrderedCutIT {
    @Test
    void shouldWaitForTransactionsAndNoticeDeletions(@TempDir Path temporary) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start();
                HoldfastClient client = node.connect();
                Producer producer = client.newTransactionalProducer("slow");
                BackupStore store = PlainStore.inFolder(temporary);
                BackupStore.Hold hold = store.hold()) {
            List<String> topics = List.of("blocked", "compacted", "deleted", "trimmed");
            topics.forEach(topic -> client.topics().create(topic, 1, 1));
            Duration brief = Duration.ofSeconds(1);
            client.topics()
                    .update(
                            "compacted",
                            config -> config.compaction(Compaction.builder()
                                    .after(brief)
                                    .within(brief)
                                    .build()));
            Transaction open = producer.beginTransaction();
            open.send(record("blocked")).join();
            topics.forEach(topic -> write(client, topic));
            OrderedCut source =
                    new OrderedCut(client, new BatchCopier(client, BackupFolder.openFor(store, "test"), hold, 1 << 20));

            List<BackupCut.Log> logs = source.take((topic, records) -> {}).logs();
            open.commit();
            client.topics().delete("deleted");
            client.topics().trim(TopicPartition.of("trimmed", 0), 1);
            write(client, "compacted");
            TestCluster.await(
                    "the old value to go",
                    TestCluster.PATIENCE,
                    () -> client.backups()
                                    .read(TopicPartition.of("compacted", 0), 0, 2, 1000)
                                    .batches()
                                    .size()
                            == 1);

            assertThat(source.copy(logs.get(0), 0, "id")).isEqualTo(new Snapshot.Range(0, 2));
            assertThat(source.copy(logs.get(1), 0, "id")).isEqualTo(new Snapshot.Range(0, 2));
            assertThat(source.copy(logs.get(2), 0, "id")).isNull();
            assertThatThrownBy(() -> source.copy(logs.get(3), 0, "id")).isInstanceOf(StaleCutException.class);
        }
    }

    private static void write(HoldfastClient client, String topic) {
        client.backups().publish(TopicPartition.of(topic, 0), List.of(record(topic)));
    }

    private static ProducerRecord record(String topic) {
        return ProducerRecord.of(topic, "key".getBytes(UTF_8), new byte[1]);
    }
}
