package io.holdfast.cli.copy;

import io.holdfast.cli.Output;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.TopicConfig;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The copy of a compacted topic can be larger than its original, which has removed replaced records since they were copied. The same size
 * limit would then delete records that the original has.
 */
public final class CompactedSize {
    private CompactedSize() {}

    /** Removes the size limit of such a copy, unless retention would keep all its records. Call it during a promotion. */
    public static void liftLimit(HoldfastClient client, MirrorStatus mirror, boolean isPlan) {
        TopicConfig config = mirror.topic().config();
        if (config.compaction() == null
                || config.retainBytes() == 0
                || config.rejectWhenFull()
                || mirror.source().isEmpty()) {
            return;
        }
        MirroredTopic copy = client.mirrors().describe(mirror.topic().name());
        if (keepsAll(copy, client.mirrors().retainedFrom(copy.name()))) {
            return;
        }
        Output.line((isPlan ? "would remove" : "removing") + " the size limit of topic " + copy.name()
                + ", which could delete current records. When it is compacted, run: holdfast topic update "
                + copy.name() + " --retain-bytes " + config.retainBytes());
        if (!isPlan) {
            client.mirrors().removeSizeLimit(copy);
        }
    }

    private static boolean keepsAll(MirroredTopic copy, List<Long> retainedFrom) {
        return IntStream.range(0, copy.partitions().size())
                .allMatch(p -> retainedFrom.get(p) >= 0
                        && retainedFrom.get(p) <= copy.partitions().get(p).start());
    }
}
