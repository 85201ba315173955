package io.holdfast.bench.peer;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Fills a topic for bench/backup.sh, and prints the seconds that it took. Arguments: address, topic, "batched" or "single", number of
 * records, bytes of each.
 */
public final class BackupLoad {
    private static final int CALL_BYTES = 1 << 20;
    private static final int CALL_BATCHES = 4096;

    private BackupLoad() {}

    public static void main(String[] arguments) {
        String topic = arguments[1];
        long records = Long.parseLong(arguments[3]);
        byte[] value = new byte[Integer.parseInt(arguments[4])];
        new Random(1).nextBytes(value);
        try (HoldfastClient client = HoldfastClient.connect(arguments[0])) {
            int partitions = client.topics().get(topic).config().partitions();
            long started = System.nanoTime();
            if (arguments[2].equals("batched")) {
                try (Producer producer = client.newProducer()) {
                    for (long i = 0; i < records; i++) {
                        producer.send(ProducerRecord.of(topic, (int) (i % partitions), null, value));
                    }
                }
            } else {
                IntStream.range(0, partitions)
                        .parallel()
                        .forEach(p ->
                                writeSingle(client, TopicPartition.of(topic, p), (records + p) / partitions, value));
            }
            System.out.println("seconds " + (System.nanoTime() - started) / 1e9);
        }
    }

    /** Leaves the log of a producer that sent one record in each millisecond, without taking that long. */
    private static void writeSingle(HoldfastClient client, TopicPartition partition, long records, byte[] value) {
        long firstMs = System.currentTimeMillis() - records;
        int perCall = Math.min(CALL_BATCHES, 1 + CALL_BYTES / value.length);
        for (long end = 0; end < records; ) {
            List<RestoredBatch> batches = new ArrayList<>();
            for (long offset = end; offset < Math.min(records, end + perCall); offset++) {
                LogRecord record = new LogRecord(firstMs + offset, null, value, List.of());
                RecordBatchBuilder batch =
                        new RecordBatchBuilder(Compression.NONE, RecordBatchBuilder.sizeInBytesMax(record));
                batch.add(record);
                batches.add(new RestoredBatch(offset, firstMs + offset, batch.build()));
            }
            end = client.backups().restore(partition, end, batches);
        }
    }
}
