package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;

/** From level 3 on: batches of one Raft entry that have their own offsets and append times, and a long gap that no group counts. */
record StoredRestore(HoldfastClient client) {
    private static final String TOPIC = "restored";
    private static final String SKIPPED = "skipped";
    private static final long FAR = 1_000_000_000;

    void write() {
        client.topics().create(TOPIC, 1, 1);
        client.backups()
                .restore(TopicPartition.of(TOPIC, 0), 5, List.of(batch(6, 1000), batch(7, 2000), batch(20, 3000)));
        client.topics().create(SKIPPED, 1, 1);
        TopicPartition skipped = TopicPartition.of(SKIPPED, 0);
        client.backups().restore(skipped, 0, List.of(batch(0, 1000)));
        client.backups().skip(skipped, 1, FAR, 0);
        client.backups().restore(skipped, FAR, List.of(batch(FAR, 2000)));
        client.queueGroups()
                .create(SKIPPED, "workers", QueueGroupConfig.builder().build());
    }

    void assertKept() {
        assertThat(places(client, TOPIC)).containsExactly("6 at 1000", "7 at 2000", "20 at 3000");
        assertThat(client.queueGroups()
                        .describe(SKIPPED, "workers")
                        .partitions()
                        .get(0)
                        .ready())
                .isEqualTo(2);
    }

    static RestoredBatch batch(long offset, long appendMs) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(appendMs, null, new byte[100], List.of()));
        return new RestoredBatch(offset, appendMs, batch.build());
    }

    static List<String> places(HoldfastClient client, String topic) {
        List<String> places = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(record -> places.add(record.offset() + " at " + record.appendTimeMs()));
        }
        return places;
    }
}
