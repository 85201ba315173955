package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members of a consumer group, and the owner and offsets of each partition. */
public record ConsumerGroupDescription(ConsumerGroup group, List<Member> members, List<Partition> partitions) {

    /**
     * A member.
     *
     * @param instance name that it keeps over restarts; empty if it has none
     * @param rack empty if it has none
     * @param topics that it subscribes to
     * @param owned number of partitions that it owns
     * @param away it left for a short time, and its partitions are kept for it
     * @param filters by topic. Empty unless each member chooses its own partitions, as those of RocketMQ do
     * @param address host and port of such a member; empty for others
     * @param broadcast it reads all partitions, and keeps its offsets itself
     */
    public record Member(
            String id,
            String instance,
            String rack,
            List<String> topics,
            int owned,
            boolean away,
            Map<String, String> filters,
            String address,
            boolean broadcast) {}

    /**
     * One partition.
     *
     * @param member id of its owner; empty if it has none
     * @param ownershipEpoch rises with each change of the owner
     * @param nextMember who gets the partition when {@code member} has released it; empty otherwise
     * @param committed the next offset to process; null if nothing was committed
     * @param logStartOffset first offset that is kept
     * @param end offset after the last record
     * @param lag number of records from the committed offset to the end. Without a committed offset it counts from where the group would
     *     start
     * @param lagTime how long ago the first of these records was appended; null if there are none
     * @param consumedPerSecond average of the last minute
     * @param producedPerSecond average of the last minute
     * @param drain time until the lag is 0 at these rates; null if the lag does not shrink
     * @param error why the partition cannot be described now; null if it can
     * @param metadata text that a client stored with the committed offset; empty for none
     */
    public record Partition(
            TopicPartition partition,
            String member,
            long ownershipEpoch,
            String nextMember,
            @Nullable Long committed,
            long logStartOffset,
            long end,
            long lag,
            @Nullable Duration lagTime,
            double consumedPerSecond,
            double producedPerSecond,
            @Nullable Duration drain,
            @Nullable HoldfastException error,
            String metadata) {}
}
