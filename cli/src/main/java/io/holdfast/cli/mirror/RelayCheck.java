package io.holdfast.cli.mirror;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the records that must reach their bound queues at the source, because a mirror may lack them. For one promotion and one thread. */
final class RelayCheck {
    private final MirrorSource source;
    private final TopicChoice choice;

    /** Later records do not count, or a busy topic would never pass. */
    private final Map<TopicPartition, Long> firstEnds = new HashMap<>();

    RelayCheck(MirrorSource source, TopicChoice choice) {
        this.source = source;
        this.choice = choice;
    }

    /** A mirror does not see deleted topics. Empty if none has such records. */
    String deletedHomes() {
        HoldfastClient other = source.client();
        return other == null
                ? ""
                : other.cluster().health().deletedHomes().stream()
                        .filter(home -> choice.includes(home.name()))
                        .map(home -> "the deleted topic " + home.name()
                                + " has records for bound queues at the source (see holdfast doctor there)")
                        .findFirst()
                        .orElse("");
    }

    /** A mirror compacts at its own pace. Ask before the demotion, after which the queues take no records. Empty if none waits. */
    String compacted(MirroredTopic from) {
        if (from.keepTombstones() == null || from.status().isReadOnly()) {
            return "";
        }
        boolean waits = false;
        for (int p = 0; p < from.partitions().size(); p++) {
            MirroredTopic.Partition partition = from.partitions().get(p);
            List<Long> unrelayed = partition.unrelayed();
            if (partition.problem().isEmpty()) {
                long end = firstEnds.computeIfAbsent(from.status().partition(p), first -> partition.end());
                waits |= !unrelayed.isEmpty() && unrelayed.get(0) < end;
            }
        }
        return waits ? "it is compacted, and its records wait for bound queues at the source, which need room" : "";
    }
}
