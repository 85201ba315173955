package io.holdfast.node.gateway;

import io.holdfast.v1.TopicDefinition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Predicate;

/** A cluster of another system, which a mirror reads. A {@code problem} is empty if the other components are known. */
public interface ForeignCluster extends AutoCloseable {
    /** A partition of a topic. */
    record Place(String topic, int partition) {}

    /**
     * @param identity CLUSTER/TOPIC, by their ids
     * @param notes on the settings that a mirror does not obey, or translates
     */
    record Log(
            String name,
            String problem,
            String identity,
            TopicDefinition definition,
            List<Ends> partitions,
            List<String> notes) {}

    /** @param stable where open transactions begin, or else the high watermark */
    record Ends(String problem, long start, long stable, long highWatermark) {}

    /** @param isCopied false for a kind of group whose positions are no offsets */
    record Group(String name, boolean isCopied, List<Committed> offsets) {}

    /** An offset of a group. */
    record Committed(Place place, long offset, String metadata) {}

    /**
     * @param batches committed records, by the first offsets of their batches
     * @param next where to continue; -1 if the offset is not in the log, or with a problem
     */
    record Fetched(Place place, String problem, NavigableMap<Long, ByteBuffer> batches, long next) {
        /** @param problem empty if the reader must check that the log still has what it has read */
        public static Fetched failed(Place place, String problem) {
            return new Fetched(place, problem, Collections.emptyNavigableMap(), -1);
        }
    }

    String clusterId() throws IOException;

    List<Log> describe(Predicate<String> isChosen) throws IOException;

    /** A sentence for each kind of thing that the cluster can hide from this user. */
    List<String> blindSpots() throws IOException;

    List<Group> groups() throws IOException;

    /** The names of the groups that have members. */
    Set<String> activeGroups() throws IOException;

    /** Waits briefly for records from these offsets on. One thread calls it, while another may call the other methods. */
    List<Fetched> poll(Map<Place, Long> offsets);

    @Override
    void close();
}
