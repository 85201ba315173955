package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The position of a queue group in each partition, and how many records are in which state. */
public record QueueGroupDescription(QueueGroup group, List<Partition> partitions) {

    /**
     * One partition.
     *
     * @param floor all records before this offset are settled for good
     * @param next first offset that was never leased
     * @param end offset after the last record
     * @param ready records that could be leased now
     * @param waiting failed records that wait for their retry
     * @param parked records that wait for a decision: see {@link QueueOrder#KEYED_PARK_FAILED}
     * @param dead dead records, neither redriven nor purged, whether they are in the dead-letter topic yet or not
     * @param deadPending those of {@code dead} that are not in the dead-letter topic yet
     * @param oldestAge age of the oldest record that is not settled; null if there is none
     * @param settledPerSecond average of the last minute
     * @param producedPerSecond average of the last minute
     * @param drain time until all records are settled, at these rates; null if the backlog does not shrink
     * @param deadLetterState opaque; for {@link BackupAdmin#restorePosition}
     * @param error why nothing is known about the partition now; null if it is. The other values are 0 then
     * @param readyIsUpperBound whether {@code ready} includes records that were not compared with {@link QueueGroupConfig#subjects} yet
     */
    public record Partition(
            int partition,
            long floor,
            long next,
            long end,
            long ready,
            long leased,
            long waiting,
            long parked,
            long dead,
            long deadPending,
            @Nullable Duration oldestAge,
            double settledPerSecond,
            double producedPerSecond,
            @Nullable Duration drain,
            List<Member> members,
            byte[] deadLetterState,
            @Nullable HoldfastException error,
            boolean readyIsUpperBound) {}

    /** A member that holds leases of a partition. */
    public record Member(String name, long leases) {}
}
