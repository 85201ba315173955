package io.holdfast.cli.mirror;

import io.holdfast.client.HoldfastClient;
import java.util.List;

/** Kafka counts compressed bytes, and deletes only whole segments. So with the same limits, a promoted mirror can keep less than its source. */
final class RetentionCheck {
    private RetentionCheck() {}

    /** Empty if the promotion would delete no record that the source has. */
    static String obstacle(HoldfastClient target, Lineage both) {
        List<Long> retained = target.mirrors().retainedFrom(both.to().name());
        if (retained.contains(-1L)) {
            return "a partition does not answer";
        }
        long records = 0;
        for (int p = 0; p < Math.min(retained.size(), both.from().partitions().size()); p++) {
            long start = Math.max(
                    both.from().partitions().get(p).start(),
                    both.to().partitions().get(p).start());
            records += Math.max(
                    0, Math.min(retained.get(p), both.to().partitions().get(p).recordsEnd()) - start);
        }
        return records == 0
                ? ""
                : "its retention would delete up to " + records
                        + " records that Kafka still has. Raise retention.bytes or retention.ms in Kafka, or add --apply-retention";
    }
}
