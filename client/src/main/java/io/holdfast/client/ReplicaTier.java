package io.holdfast.client;

import java.util.List;

/**
 * What a replica knows of its partition's objects in the tier.
 *
 * @param localStartOffset the records before it are only in the tier
 * @param garbageObjects so many wait for their deletion
 * @param problem why the last upload or deletion has failed; empty if it has not, or the replica does not lead
 * @param damagedObjects texts that name missing or damaged objects
 */
public record ReplicaTier(
        long localStartOffset,
        long objects,
        long bytes,
        long garbageObjects,
        String problem,
        List<String> damagedObjects) {}
