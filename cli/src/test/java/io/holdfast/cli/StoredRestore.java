package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;

/** From level 3 on: batches of one Raft entry that have their own offsets and append times. */
record StoredRestore(HoldfastClient client) {
    private static final String TOPIC = "restored";

    void write() {
        client.topics().create(TOPIC, 1, 1);
        client.backups()
                .restore(TopicPartition.of(TOPIC, 0), 5, List.of(batch(6, 1000), batch(7, 2000), batch(20, 3000)));
    }

    void assertKept() {
        assertThat(places(client, TOPIC)).containsExactly("6 at 1000", "7 at 2000", "20 at 3000");
    }

    static RestoredBatch batch(long offset, long appendMs) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(appendMs, null, new byte[100]));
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
