package io.holdfast.client;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a node has compared its data with the checksums.
 *
 * @param bytesChecked in the present check, or else in the last one
 * @param finished end of the last complete check; null if there was none
 * @param damaged replicas with damaged data
 * @param objectsChecked of the tier, in partitions that the node leads
 * @param damagedObjects missing or damaged ones, and partitions whose objects could not be checked
 */
public record ScrubStatus(
        boolean running,
        long bytesChecked,
        long bytesTotal,
        @Nullable Instant finished,
        List<Damage> damaged,
        long objectsChecked,
        List<Damage> damagedObjects) {

    /**
     * A replica with damaged data.
     *
     * @param partition its topic id is 0 if the data belongs to the whole node
     * @param repaired whether the damage was in a file of the journal, and the node has replaced that file
     */
    public record Damage(TopicPartition partition, String reason, boolean repaired) {}
}
