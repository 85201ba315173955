package io.holdfast.node.replica;

import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.BeginHandOversCommand;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.EndHandOverCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.PartitionName;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.SetEngineCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.IntStream;

/** The metadata of a cluster without Raft: each command is applied at once. */
public final class MetadataLog {
    private final PartitionEngine formedWith;
    private MetadataImage image = MetadataImage.EMPTY;
    private long index;

    public MetadataLog(PartitionEngine formedWith) {
        this.formedWith = formedWith;
    }

    public MetadataImage image() {
        return image;
    }

    public void apply(MetadataCommand.Builder command) {
        index++;
        try {
            image = MetadataCommands.apply(image, index, index, command.build(), MetadataReply.newBuilder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void register(NodeRow node) {
        apply(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder()
                        .setNode(node.toBuilder().setFeatureLevel(2))));
    }

    /** Creates a topic with all partitions on these nodes. */
    public List<GroupId> create(String topic, int partitions, Integer... nodes) {
        CreateTopicCommand.Builder create = CreateTopicCommand.newBuilder().setName(topic);
        for (int i = 0; i < partitions; i++) {
            create.addAssignmentsBuilder().addAllReplicaNodes(List.of(nodes));
        }
        apply(MetadataCommand.newBuilder().setCreateTopic(create));
        return IntStream.range(0, partitions)
                .mapToObj(partition -> MetadataImage.group(image.topic(topic), partition))
                .toList();
    }

    public void setTarget(PartitionEngine target) {
        apply(MetadataCommand.newBuilder()
                .setSetEngine(SetEngineCommand.newBuilder().setTarget(target).setFormedWith(formedWith)));
    }

    /** Returns the partition's hand-over; 0 if none has begun. */
    public long begin(GroupId group, PartitionEngine target) {
        apply(MetadataCommand.newBuilder()
                .setBeginHandOvers(
                        BeginHandOversCommand.newBuilder().setTarget(target).addPartitions(name(group))));
        return partition(group).getHandOver();
    }

    public void end(GroupId group, long handOver, boolean isSealed) {
        apply(MetadataCommand.newBuilder()
                .setEndHandOver(EndHandOverCommand.newBuilder()
                        .setPartition(name(group))
                        .setHandOver(handOver)
                        .setIsSealed(isSealed)));
    }

    public PartitionAssignment partition(GroupId group) {
        return image.partition(group);
    }

    public static PartitionName name(GroupId group) {
        return PartitionName.newBuilder()
                .setTopicId(group.topicId())
                .setPartition(group.partition())
                .build();
    }
}
