package io.holdfast.cli.copy;

import io.holdfast.cli.declare.Declarations;
import io.holdfast.client.BackupCut;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Where a copy finds the {@link Part}s that a {@link MirroredTopic} does not have: in a cluster, or in a backup. */
public interface Original {
    /** Whether it changes. A copy then also replaces and removes what the target has. */
    boolean isLive();

    /** Those of these streams, and possibly of others. See {@link StreamBackups}. */
    Stream<byte[]> gaps(List<Topic> streams);

    /** The last numbers of producers, by partition. A cluster leaves out the partitions that do not answer. */
    Map<Integer, byte[]> numbers(Topic topic);

    /** See {@link Pages#messageIds}. The caller closes the stream. */
    Stream<byte[]> messageIds(Topic topic, int partition);

    /** With the prepared ones, in {@link ScheduleCopy#ORDER}. */
    Stream<ScheduledRecord> scheduled(MirroredTopic topic);

    /** As {@link BackupAdmin#exportRetained} orders them. */
    Stream<byte[]> retained();

    /** By client id. */
    Stream<byte[]> sessions();

    /** The ids of its topics that the target has. Empty if their names decide. */
    List<Long> topicIds();

    List<GroupSnapshot> snapshots();

    /** See {@link BackupAdmin#exportSnapshot}. */
    List<byte[]> states(GroupSnapshot snapshot);

    /** The lasting ones, with at least these queues. */
    Declarations declarations(List<DeclaredQueue> queues);

    List<BackupCut.Offsets> offsets();

    /** Whether a group or an offset that {@link #offsets} lacks is deleted. Kafka leaves out those of a broker that is down. */
    default boolean listsAllGroups() {
        return false;
    }

    /** Null if they are not copied. */
    @Nullable
    OriginalUsers users();

    /** The partitions of a topic. Their relay state has the routes that were removed before this call. */
    List<MirroredTopic.Partition> partitions(MirroredTopic topic);
}
