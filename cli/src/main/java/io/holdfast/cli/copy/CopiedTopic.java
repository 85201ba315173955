package io.holdfast.cli.copy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A topic of an {@link Original}, and its read-only copy. Both have the name that it has in the target. */
public record CopiedTopic(MirroredTopic from, MirroredTopic to) {
    public String name() {
        return to.name();
    }

    /** The names of those copies that their cluster no longer has. */
    public static Set<String> deleted(HoldfastClient target, Collection<CopiedTopic> copies) {
        Set<String> names = copies.stream().map(CopiedTopic::name).collect(Collectors.toCollection(TreeSet::new));
        target.backups().topics().forEach(topic -> names.remove(topic.name()));
        return names;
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
