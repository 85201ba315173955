package io.holdfast.consensus.metadata;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.KeyRange;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.KafkaKeyHash;
import io.holdfast.record.KeyHash;
import io.holdfast.v1.Partitioner;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Maps keys to the partitions of a topic. The ranges of hashes are equal until a partition is split. With Kafka's partitioner they stay equal,
 * and place only records without a key. Immutable.
 */
public final class TopicKeys {
    private final int partitions;
    private final boolean isKafkas;
    /** The partition of each range, by the first hash of the range; empty if all ranges are equal. */
    private final NavigableMap<Long, Integer> byFirst = new TreeMap<>();

    private TopicKeys(TopicRow topic, int partitions, IntPredicate isSplitting) {
        this.partitions = partitions;
        isKafkas = !hasRanges(topic);
        if (hasGrown(topic)) {
            for (int p = 0; p < partitions; p++) {
                if (!isSplitting.test(p)) {
                    byFirst.put(first(topic.getAssignments(p).getKeys()), p);
                }
            }
        }
    }

    public static TopicKeys of(TopicRow topic) {
        return new TopicKeys(topic, topic.getAssignmentsCount(), p -> isSplitting(topic.getAssignments(p)));
    }

    /**
     * The keys as they were when the topic had only its first partitions. They follow from the present ones, because a split never changes
     * where a range begins.
     *
     * @param splitting the partitions that had no keys yet
     */
    public static TopicKeys earlier(TopicRow topic, int partitions, Set<Integer> splitting) {
        return new TopicKeys(topic, partitions, splitting::contains);
    }

    /** The partition of a key, or of a message id. */
    public int partition(byte[] key) {
        return isKafkas ? KafkaKeyHash.partition(key, partitions) : partition(KeyHash.of(key));
    }

    /** @param hash see {@link KeyHash#of} */
    public int partition(long hash) {
        if (byFirst.isEmpty()) {
            return KeyHash.partition(hash, partitions);
        }
        Map.Entry<Long, Integer> range = byFirst.floorEntry(hash);
        if (range == null) {
            throw new IllegalStateException("no partition has key hash " + hash);
        }
        return range.getValue();
    }

    /** Whether ranges of hashes choose the partition of a key. */
    public static boolean hasRanges(TopicRow topic) {
        return topic.getConfig().getPartitioner() != Partitioner.PARTITIONER_KAFKA;
    }

    /**
     * Checks a writer that says that it has chosen a partition by the ranges.
     *
     * @throws Refusal if the keys may belong to other partitions
     */
    public static void checkChosenByRange(TopicRow topic) {
        if (!hasRanges(topic) && topic.getAssignmentsCount() > 1) {
            throw Refusal.invalid("use a newer client, or let the node choose the partition: topic '" + topic.getName()
                    + "' has Kafka's partitioner, but this client has placed keys by ranges of hashes");
        }
    }

    /** Whether the ranges are stored explicitly, because they are no longer equal. */
    public static boolean hasGrown(TopicRow topic) {
        return topic.getSplitVersion() != 0;
    }

    /** Whether a partition was added but has not taken over keys from its parent yet. */
    public static boolean isSplitting(PartitionAssignment assignment) {
        return assignment.hasParent() && !assignment.getParent().hasEndOffset();
    }

    /** The range of hashes of a partition, including one that {@link #isSplitting}. */
    public static KeyRange range(TopicRow topic, int partition) {
        if (hasGrown(topic)) {
            return topic.getAssignments(partition).getKeys();
        }
        int partitions = topic.getAssignmentsCount();
        return KeyRange.newBuilder()
                .setFirst((int) KeyHash.rangeFirst(partition, partitions))
                .setLast((int) KeyHash.rangeLast(partition, partitions))
                .build();
    }

    static long first(KeyRange range) {
        return Integer.toUnsignedLong(range.getFirst());
    }

    static long last(KeyRange range) {
        return Integer.toUnsignedLong(range.getLast());
    }
}
