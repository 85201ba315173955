package io.holdfast.cli.copy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import java.util.List;

/**
 * A read-only topic deletes nothing, but applies its limits as soon as it admits clients. It can then keep less than its original. A backup
 * has aged. Kafka counts compressed bytes, and deletes only whole segments.
 */
public final class RetentionCheck {
    private RetentionCheck() {}

    /** Empty if the promotion of a mirror would delete no record that Kafka has. */
    public static String ofPromotion(HoldfastClient target, CopiedTopic topic) {
        return obstacle(
                target,
                topic,
                "that Kafka still has. Raise retention.bytes or retention.ms in Kafka, or add --apply-retention");
    }

    /** Empty if the end of a restore would delete none of its records. */
    public static String ofRestore(HoldfastClient target, CopiedTopic topic) {
        return obstacle(target, topic, "of the backup. Add --keep-records, or --apply-retention");
    }

    private static String obstacle(HoldfastClient target, CopiedTopic topic, String ending) {
        List<Long> retained = target.mirrors().retainedFrom(topic.name());
        if (retained.contains(-1L)) {
            return "a partition does not answer";
        }
        long records = 0;
        for (int p = 0; p < Math.min(retained.size(), topic.from().partitions().size()); p++) {
            MirroredTopic.Partition copy = topic.to().partitions().get(p);
            long start = Math.max(topic.from().partitions().get(p).start(), copy.start());
            long until = Math.min(retained.get(p), copy.recordsEnd());
            records += Math.max(0, copy.offsetsFrom(start) - copy.offsetsFrom(until));
        }
        return records == 0 ? "" : "its retention would delete up to " + records + " records " + ending;
    }
}
