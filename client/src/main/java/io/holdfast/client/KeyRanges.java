package io.holdfast.client;

import io.holdfast.record.KafkaKeyHash;
import io.holdfast.record.KeyHash;
import io.holdfast.v1.Partitioner;
import io.holdfast.v1.Route;
import io.holdfast.v1.SplitOff;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Which partition of a topic has which keys, and which partition had them before. Immutable. */
final class KeyRanges {
    private final NavigableMap<Long, Integer> byFirst = new TreeMap<>();
    private final Map<Integer, Long> versions = new HashMap<>();
    private final Map<Integer, SplitOff> splitOff = new HashMap<>();

    private long topicId;
    private boolean isKafkas;
    private int batchBytesMax = Integer.MAX_VALUE;

    private KeyRanges(Collection<Route> routes) {
        for (Route route : routes) {
            topicId = route.getPartition().getTopicId();
            isKafkas = route.getPartitioner() == Partitioner.PARTITIONER_KAFKA;
            batchBytesMax = route.hasMaxMessageBytes() ? route.getMaxMessageBytes() : Integer.MAX_VALUE;
            int partition = route.getPartition().getPartition();
            long first = Integer.toUnsignedLong(route.getHashFirst());
            if (first <= Integer.toUnsignedLong(route.getHashLast())) {
                byFirst.put(first, partition);
            }
            versions.put(partition, route.getKeysVersion());
            if (route.hasSplitOff()) {
                splitOff.put(partition, route.getSplitOff());
            }
        }
    }

    static KeyRanges of(Collection<Route> routes) {
        return new KeyRanges(routes);
    }

    /** Id of the topic; 0 if it is not known. */
    long topicId() {
        return topicId;
    }

    /** Whether the topic is not known. */
    boolean isEmpty() {
        return versions.isEmpty();
    }

    /** Whether ranges of hashes place the keys. Otherwise Kafka's partitioner does. */
    boolean isByRange() {
        return !isKafkas;
    }

    /** The topic's own limit for a batch. */
    int batchBytesMax() {
        return batchBytesMax;
    }

    /** The partition that the key belongs to; -1 if the topic has none. */
    int partition(byte[] key) {
        if (isKafkas) {
            return KafkaKeyHash.partition(key, versions.size());
        }
        Map.Entry<Long, Integer> range = byFirst.floorEntry(KeyHash.of(key));
        return range == null ? -1 : range.getValue();
    }

    /** Partitions that have keys. */
    List<Integer> partitions() {
        return new ArrayList<>(byFirst.values());
    }

    /** Rises when keys of the partition move to another one. */
    long version(int partition) {
        return versions.getOrDefault(partition, 0L);
    }

    /** The partitions that have given keys to another one. */
    List<Integer> parents() {
        return splitOff.values().stream().map(SplitOff::getParent).distinct().toList();
    }

    /**
     * Whether an open transaction holds back older records of a partition's keys.
     *
     * @param latest the end of each of the {@link #parents}, for readers
     */
    boolean isHeldBack(int partition, Map<Integer, Long> latest) {
        SplitOff from = splitOff.get(partition);
        return from != null
                && (latest.getOrDefault(from.getParent(), Long.MAX_VALUE) < from.getParentEnd()
                        || (from.getParent() < partition && isHeldBack(from.getParent(), latest)));
    }

    /** Where older records of a partition's keys are; null if they are all in the partition. */
    @Nullable
    SplitOff splitOff(int partition) {
        return splitOff.get(partition);
    }
}
