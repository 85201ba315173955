package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.StoredBatch;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import java.util.List;

/** What level 5 stores of a deletion by id, trims of gaps in a topic and in a mirror, and a refused restore. */
record StoredDeletions(HoldfastClient client, String topic) {
    void write() {
        client.topics().delete(topic, client.topics().create(topic, 1, 1).id());
        client.topics().create(topic, 1, 1);
        try (Producer producer = client.newTransactionalProducer(topic)) {
            commit(producer, "trimmed");
            Transaction aborted = producer.beginTransaction();
            aborted.send(ProducerRecord.of(topic, null, new byte[1])).join();
            aborted.abort();
            commit(producer, "kept");
        }
        client.topics().trim(partition(), 2);
        MirroredTopic mirror = new StoredMirrors(client).fill(topic + "-mirror");
        client.mirrors().copyBatches(mirror, 0, new MirrorAdmin.Part(9, List.of(), 9, 7, 0));

        // The second batch alone would fit.
        StoredBatch kept = read(2).get(0);
        List<RestoredBatch> restored = List.of(
                new RestoredBatch(2, kept.appendTimeMs(), kept.bytes()),
                new RestoredBatch(3, kept.appendTimeMs(), kept.bytes()));
        assertThatThrownBy(() -> client.backups().restore(partition(), 2, restored))
                .isInstanceOf(HoldfastException.class);
    }

    private void commit(Producer producer, String value) {
        Transaction transaction = producer.beginTransaction();
        transaction.send(ProducerRecord.of(topic, null, value.getBytes(UTF_8)));
        transaction.commit();
    }

    /** Checks what a backup contains too. */
    void assertOffsets() {
        assertThat(client.topics().offset(partition(), Position.earliest())).isEqualTo(2);
        assertThat(client.topics().offset(partition(), Position.latest())).isEqualTo(3);
    }

    void assertKept() {
        assertOffsets();
        assertThat(read(1)).hasSize(1).isEqualTo(read(2));
        assertThatThrownBy(() -> read(0)).hasMessageContaining("offset 0 is not in the log");

        TopicPartition mirror = TopicPartition.of(topic + "-mirror", 0);
        assertThat(client.topics().offset(mirror, Position.earliest())).isEqualTo(7);
        assertThat(client.backups().read(mirror, 6, 9, 1 << 20).batches()).hasSize(1);
    }

    private List<StoredBatch> read(long offset) {
        return client.backups().read(partition(), offset, 3, 1 << 20).batches();
    }

    private TopicPartition partition() {
        return TopicPartition.of(topic, 0);
    }
}
