package io.holdfast.cli.copy;

import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;

/** A topic of an {@link Original}, and its read-only copy. Both have the name that it has in the target. */
public record CopiedTopic(MirroredTopic from, MirroredTopic to) {
    public String name() {
        return to.name();
    }

    /** Whether it gets its last state. That is written without a comparison, because another process may change it after it was read. */
    boolean isPromoting() {
        return to.status().role() == MirrorStatus.Role.PROMOTING;
    }

    /** Whether both sides of a partition have answered, and the copy has no more records than its original. */
    boolean fits(int partition) {
        MirroredTopic.Partition original = from.partitions().get(partition);
        MirroredTopic.Partition copy = to.partitions().get(partition);
        return original.problem().isEmpty() && copy.problem().isEmpty() && copy.end() <= original.highWatermark();
    }
}
