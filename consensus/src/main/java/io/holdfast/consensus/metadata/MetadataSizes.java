package io.holdfast.consensus.metadata;

import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;

/** Estimates the heap that a node needs for topics, replicas, queue groups and declarations. */
public final class MetadataSizes {
    /** For an exchange, a queue or a binding, without its names and arguments. */
    public static final int DECLARATION_BYTES = 500;

    public static final int QUEUE_GROUP_BYTES = 1_000;

    private static final int ARGUMENT_BYTES = 120;
    private static final int PARTITION_BYTES = 200;
    private static final int REPLICA_BYTES = 6_000;

    private MetadataSizes() {}

    /** @param replicas of partitions on this node */
    public static long of(MetadataImage image, int replicas) {
        long bytes =
                (long) replicas * REPLICA_BYTES + (long) image.groups().all().size() * QUEUE_GROUP_BYTES;
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            bytes += topic.getSerializedSize() + (long) topic.getAssignmentsCount() * PARTITION_BYTES;
        }
        for (GroupRow group : image.groups().all()) {
            bytes += group.getConfig().getSerializedSize();
        }
        for (Namespace namespace : image.namespaces().all().values()) {
            bytes += namespace.argumentValues() * ARGUMENT_BYTES;
        }
        return bytes + image.declarations() * DECLARATION_BYTES + image.declarationBytes();
    }

    /** What new partitions add on a node, if their replicas are spread evenly. */
    public static long ofPartitions(MetadataImage image, long partitions, int replicasOfEach) {
        return partitions
                * (PARTITION_BYTES
                        + (long) REPLICA_BYTES
                                * replicasOfEach
                                / Math.max(1, image.nodes().size()));
    }
}
