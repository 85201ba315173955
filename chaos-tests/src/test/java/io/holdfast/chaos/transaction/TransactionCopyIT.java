package io.holdfast.chaos.transaction;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.TestCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Open and aborted transactions in a replica that is copied from another one, and after all nodes were killed. */
@Timeout(600)
class TransactionCopyIT {
    private static final String TOPIC = "copied";
    /** With as many entries, the Raft log no longer has the first ones. */
    private static final int ENTRIES = 600;

    @Test
    void shouldAbortRecordsThatAReplicaHasCopied() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3, TestCluster.SMALL_LOGS);
                HoldfastClient client = cluster.connect()) {
            long topicId = client.topics().create(TOPIC, 1, 3).id();
            try (Producer plain = client.newProducer();
                    Producer producer = client.newTransactionalProducer(
                            new TransactionSettings("copy", Duration.ofMinutes(10)),
                            ProducerSettings.builder().build())) {
                Transaction aborted = producer.beginTransaction();
                aborted.send(record("aborted before")).join();
                aborted.abort();
                plain.send(record("first")).join();
                Transaction open = producer.beginTransaction();
                for (int i = 0; i < ENTRIES; i++) {
                    open.send(record("x".repeat(1000))).join();
                }
                plain.send(record("last")).join();

                cluster.wipe(3);
                cluster.start(3);
                cluster.awaitCaughtUp(client, 3, TOPIC, List.of(ENTRIES + 3L), PATIENCE);
                Path copied = cluster.dataDirectory(3).resolve("partitions/" + topicId + "-0");
                await(
                        "the first log to be replaced by a copy",
                        PATIENCE,
                        () -> !copied.resolve("log-0").toFile().exists());
                assertThat(copied).isDirectory();
                assertThat(read(client, cluster.address(3))).containsExactly("first");
                open.abort();
            }
            await("the abort", PATIENCE, () -> read(client, cluster.address(3)).size() > 1);
            assertThat(read(client, cluster.address(3))).containsExactly("first", "last");

            cluster.kill(1, 2, 3);
            cluster.startKilled();

            for (String address : cluster.addresses()) {
                assertThat(read(client, address)).containsExactly("first", "last");
            }
            cluster.passed();
        }
    }

    private static ProducerRecord record(String value) {
        return ProducerRecord.of(TOPIC, null, value.getBytes(UTF_8));
    }

    private static List<String> read(HoldfastClient client, String address) {
        List<String> values = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.builder(TOPIC)
                .from(Position.earliest())
                .node(address)
                .build())) {
            reader.forEach(record -> values.add(new String(record.value(), UTF_8)));
        }
        return values;
    }
}
