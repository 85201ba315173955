package io.holdfast.consensus.offload;

import io.holdfast.consensus.raft.GroupId;
import java.util.Locale;
import java.util.UUID;

/** Names of objects: {@code CLUSTER/TOPIC/PARTITION/OFFSET-RANDOM}, by ids. */
public final class ObjectNames {
    private ObjectNames() {}

    /** No other object has had this name, or will have it. */
    static String unique(String clusterId, GroupId partition, long fromOffset) {
        return String.format(
                Locale.ROOT,
                "%s%d/%020d-%s",
                folder(clusterId, partition.topicId()),
                partition.partition(),
                fromOffset,
                UUID.randomUUID());
    }

    public static String folder(String clusterId, long topicId) {
        return clusterId + "/" + topicId + "/";
    }

    /** The id of the cluster that has written the object. */
    static String writer(String name) {
        return name.substring(0, name.indexOf('/'));
    }
}
