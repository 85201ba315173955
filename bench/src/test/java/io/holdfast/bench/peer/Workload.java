package io.holdfast.bench.peer;

import io.holdfast.bench.LoadShape;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/** The loads of bench/compare.sh. */
enum Workload {
    WRITE1("write to 1 partition", 1, 0),
    WRITE16("write to 16 partitions", 16, 0),
    LARGE16("the same in batches of 256 KiB", 16, 0),
    WRITE256("write to 256 partitions", 256, 0),
    READ("one consumer reads", 1, 0),
    RATE16("1,000 records/s to 16 partitions", 16, 1000),
    RATE256("5,000 records/s to 256 partitions", 256, 5000),
    RATE1000("5,000 records/s to 1,000 partitions", 1000, 5000);

    private static final int RECORD_BYTES = 1024;
    private static final int LARGE_BATCH_BYTES = 256 << 10;
    private static final int OWN_BATCH_BYTES = 64 << 10;
    /** With a larger window, the load would raise the memory of Holdfast's client above its default. */
    private static final long OWN_WINDOW_BYTES = 16L << 20;

    private final String title;
    private final int partitions;
    private final int rate;

    Workload(String title, int partitions, int rate) {
        this.title = title;
        this.partitions = partitions;
        this.rate = rate;
    }

    static Workload of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    String title() {
        return title;
    }

    /** Records per second; 0 is full speed. */
    int rate() {
        return rate;
    }

    boolean hasManyPartitions() {
        return partitions > 16;
    }

    /** How long each run lasts before it is measured. */
    Duration warmUp() {
        return Duration.ofSeconds(hasManyPartitions() ? 5 : 2);
    }

    Map<String, String> kafkaProducerSettings() {
        return this == LARGE16 ? Map.of("batch.size", Integer.toString(LARGE_BATCH_BYTES)) : Map.of();
    }

    /** Kafka's client changes the partition after each record, and Holdfast's at full speed after each batch. */
    LoadShape shape(String topic, boolean isKafkaClient, Duration measured) {
        int ownBatch = this == LARGE16 ? LARGE_BATCH_BYTES : OWN_BATCH_BYTES;
        return new LoadShape(
                topic,
                partitions,
                RECORD_BYTES,
                rate,
                isKafkaClient ? Integer.MAX_VALUE : OWN_WINDOW_BYTES,
                isKafkaClient ? 1 : ownBatch,
                Duration.ZERO,
                "none",
                warmUp(),
                measured);
    }
}
