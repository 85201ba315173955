package io.holdfast.chaos.copies;

import io.holdfast.client.Compaction;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.TopicAdmin;
import java.time.Duration;

/** A topic whose copy exceeds its size limit, because the source compacts it late. Few random histories lead there. */
final class ReplacedRecords {
    private static final String TOPIC = "replaced";
    private static final int VALUE_BYTES = 1_000;
    private static final int BYTES_MAX = 5 * VALUE_BYTES;

    private ReplacedRecords() {}

    /** The topic is full, and its oldest record has a key of its own. */
    static void create(Site source) {
        source.client().topics().create(TOPIC, 1, 1);
        for (int i = 0; i < 10; i++) {
            source.send(ProducerRecord.of(TOPIC, new byte[Math.min(i + 1, 2)], new byte[VALUE_BYTES]));
        }
        source.client()
                .topics()
                .update(TOPIC, config -> config.retainBytes(BYTES_MAX).rejectWhenFull(true));
        RetentionWitness.awaitRound(source);
    }

    static void compact(Site source) {
        TopicAdmin topics = source.client().topics();
        topics.update(TOPIC, config -> config.compaction(new Compaction(Duration.ZERO, Duration.ofSeconds(1), null)));
        source.send(ProducerRecord.of(TOPIC, new byte[2], new byte[1])); // waits until compaction has made room
        topics.update(TOPIC, config -> config.rejectWhenFull(false));
    }
}
