package io.holdfast.client;

import java.util.Collection;
import org.slf4j.LoggerFactory;

/**
 * Is notified of changes of the partitions that a {@link GroupConsumer} owns. {@link GroupConsumer#poll} and {@link GroupConsumer#close}
 * call the methods on their own thread. The methods can call the consumer, except for poll and close. An exception ends the poll.
 */
public interface RebalanceListener {

    /** The consumer now owns these partitions. No records of them were returned yet, so this is the place to seek. */
    default void onAssigned(Collection<TopicPartition> partitions) {}

    /**
     * The partitions are moving to another member, or the consumer is closing. The consumer owns them until this method returns, so this is
     * the place to finish work and to commit.
     */
    default void onRevoked(Collection<TopicPartition> partitions) {}

    /**
     * The consumer no longer owns the partitions, because the group has not heard from it in time, or because offsets were reset. Their
     * commits are refused. Another member may already process their records. By default, it logs a warning.
     */
    default void onLost(Collection<TopicPartition> partitions) {
        LoggerFactory.getLogger(RebalanceListener.class)
                .warn("a consumer has lost {}: the next owner gets the uncommitted records again", partitions);
    }

    /**
     * Retention or a trim has deleted records before the group read them. If this method returns, the consumer continues after them. If
     * it throws, the partition stays where it is, and a later poll calls the method again.
     *
     * @param untilOffset exclusive
     * @throws HoldfastException RECORDS_DELETED by default
     */
    default void onDeleted(TopicPartition partition, long fromOffset, long untilOffset) {
        throw HoldfastException.notApplied(
                ErrorReason.RECORDS_DELETED,
                "implement RebalanceListener.onDeleted, or seek, to continue: the offsets " + fromOffset + " to "
                        + (untilOffset - 1) + " of " + partition + " were deleted before they were read");
    }
}
