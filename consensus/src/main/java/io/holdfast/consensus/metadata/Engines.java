package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import org.jspecify.annotations.Nullable;

/**
 * The engine on which the partitions of the cluster shall run. Immutable.
 *
 * @param target null if the cluster has never changed its engine. All partitions then run on the engine with which it was formed
 * @param sinceMs when the target was set
 */
public record Engines(@Nullable PartitionEngine target, long sinceMs) implements MetadataSection {
    static final Engines EMPTY = new Engines(null, 0);

    static Engines of(MetadataImageRow snapshot) {
        return snapshot.hasEngines()
                ? new Engines(
                        snapshot.getEngines().getTarget(), snapshot.getEngines().getSinceMs())
                : EMPTY;
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        if (target != null) {
            snapshot.getEnginesBuilder().setTarget(target).setSinceMs(sinceMs);
        }
    }

    public boolean hasChanged() {
        return target != null;
    }

    public PartitionEngine targetOr(PartitionEngine formedWith) {
        return target == null ? formedWith : target;
    }

    /** The engine that runs a partition. */
    public static PartitionEngine of(PartitionAssignment partition, PartitionEngine formedWith) {
        return partition.hasEngine() ? partition.getEngine() : formedWith;
    }

    /** A new partition starts on the target. */
    PartitionAssignment onTarget(PartitionAssignment added) {
        return target == null ? added : added.toBuilder().setEngine(target).build();
    }

    /** The name of an engine in settings and commands. */
    public static String name(PartitionEngine engine) {
        return switch (engine) {
            case PARTITION_ENGINE_RATIS -> "ratis";
            case PARTITION_ENGINE_SHARED -> "shared";
            case UNRECOGNIZED -> "an engine of a newer version";
        };
    }
}
