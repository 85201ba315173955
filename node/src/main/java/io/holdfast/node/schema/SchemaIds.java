package io.holdfast.node.schema;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.record.BackupSources;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Chooses new ids. Where registrations may have been lost, it leaves their ids unused: records and clients can still have them. */
final class SchemaIds {
    /** Recoveries, restores and forced promotions skip at least so many offsets. Compaction leaves no gap of this size. */
    static final long SKIPPED_OFFSETS_MIN = 1_000_000_000;

    static final int JUMP_MIN = 1_000_000;
    private static final int JUMP_MAX = 10_000_000;

    private final BooleanSupplier hasLostData;
    private final RandomGenerator random;

    /** @param hasLostData whether the cluster may have had a registry of which nothing is left */
    SchemaIds(BooleanSupplier hasLostData, RandomGenerator random) {
        this.hasLostData = hasLostData;
        this.random = random;
    }

    static boolean hasLostData(MetadataImage image) {
        return image.topics().values().stream()
                .anyMatch(topic -> topic.getMirror().getSkip() > 0
                        || BackupSources.isBackup(topic.getMirror().getSource())
                        || topic.getAssignmentsList().stream().anyMatch(PartitionAssignment::hasRecovery));
    }

    int next(SchemaTable table) {
        int highest = table.highestId();
        boolean jumps = table.end() - table.assignedOffset() >= SKIPPED_OFFSETS_MIN
                || (highest == 0 && hasLostData.getAsBoolean());
        // Two restores of one backup know nothing of each other. With a fixed jump, they would continue with the same
        // ids.
        long next = highest + 1L + (jumps ? random.nextInt(JUMP_MIN, JUMP_MAX) : 0);
        if (next > Integer.MAX_VALUE) {
            throw SchemaRefusals.notPermitted(
                    "register with an unused id in the mode IMPORT: no id is left above " + highest);
        }
        return (int) next;
    }
}
