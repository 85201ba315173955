package io.holdfast.client;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The health of a cluster, as one of its nodes sees it. It includes the partitions that store the cluster's own state.
 *
 * @param unavailable number of partitions without a majority in sync
 * @param underReplicated number of the others that have fewer replicas in sync than configured
 * @param metadata null if the node is of an older version, which reports only the two numbers
 * @param impaired the partitions that these numbers count
 * @param notReady why nodes that answer are not ready, by node id
 * @param drainingGroups the oldest 100
 * @param deletedHomes the oldest 100
 * @param diskTroubles the disks that hang or are slow, by node id. Such a node stays ready if no others could do better
 * @param waitingForRoom the partitions that need a copy for which no node has room
 */
public record HealthDescription(
        int unavailable,
        int underReplicated,
        @Nullable Replication metadata,
        Map<TopicPartition, Replication> impaired,
        Map<Integer, String> notReady,
        List<DrainingGroup> drainingGroups,
        List<DeletedHome> deletedHomes,
        Map<Integer, String> diskTroubles,
        List<TopicPartition> waitingForRoom) {

    /**
     * A deleted topic whose records may still wait for the queues that are bound to their subjects.
     *
     * @param name the name that it had
     * @param topic its present name
     */
    public record DeletedHome(String name, String topic, Instant deleted) {}

    /**
     * A deleted queue group whose dead letters have not left its topic yet.
     *
     * @param name of the declared queue, or TOPIC/GROUP
     * @param topic the present name of the topic that has the letters
     */
    public record DrainingGroup(String name, String topic, Instant deleted) {}
}
