package io.holdfast.client.grpc;

import com.google.protobuf.ByteString;
import io.holdfast.client.BackupCut;
import io.holdfast.client.PartitionKeys;
import io.holdfast.v1.ConsumerGroupCut;
import io.holdfast.v1.PartitionCut;
import io.holdfast.v1.QueueGroupCut;
import io.holdfast.v1.QueuePositionCut;
import io.holdfast.v1.SplitOff;
import io.holdfast.v1.TakeCutResponse;
import io.holdfast.v1.TopicCut;
import java.util.Map;
import java.util.Set;

/** Converts the cut of a backup. */
public final class BackupCutMessages {
    private BackupCutMessages() {}

    public static BackupCut fromProto(TakeCutResponse cut, Map<String, byte[]> projects) {
        return new BackupCut(
                cut.getTopicsList().stream().map(BackupCutMessages::log).toList(),
                cut.getTopicsList().stream()
                        .flatMap(topic -> topic.getQueueGroupsList().stream())
                        .map(BackupCutMessages::queue)
                        .toList(),
                cut.getConsumerGroupsList().stream()
                        .map(BackupCutMessages::offsets)
                        .toList(),
                projects);
    }

    private static BackupCut.Log log(TopicCut cut) {
        return new BackupCut.Log(
                TopicMessages.fromProto(cut.getTopic()),
                cut.getPartitionsList().stream()
                        .map(BackupCutMessages::partition)
                        .toList(),
                cut.getDeleted(),
                cut.getFormerSubjectsMap());
    }

    private static BackupCut.Partition partition(PartitionCut cut) {
        SplitOff split = cut.getKeys().getSplitOff();
        PartitionKeys keys = new PartitionKeys(
                Integer.toUnsignedLong(cut.getKeys().getHashFirst()),
                Integer.toUnsignedLong(cut.getKeys().getHashLast()),
                cut.getKeys().hasSplitOff() ? new PartitionKeys.Split(split.getParent(), split.getParentEnd()) : null);
        return new BackupCut.Partition(
                cut.getStartOffset(),
                cut.getEndOffset(),
                cut.getSkipped(),
                keys,
                cut.getUncommittedList(),
                cut.getUnrelayedList(),
                new BackupCut.Schedule(
                        cut.getScheduled(), cut.getScheduleEnd(), Set.copyOf(cut.getUncommittedScheduledList())),
                cut.getRelayState().toByteArray(),
                cut.getNumbers().toByteArray(),
                cut.getLocalStartOffset());
    }

    static BackupCut.Queue queue(QueueGroupCut cut) {
        return new BackupCut.Queue(
                QueueGroupMessages.fromProto(cut.getGroup()),
                cut.hasQueue() ? ExchangeMessages.fromProto(cut.getQueue(), null) : null,
                cut.getPositionsList().stream().map(BackupCutMessages::position).toList(),
                cut.getDeleted());
    }

    private static BackupCut.QueuePosition position(QueuePositionCut cut) {
        return new BackupCut.QueuePosition(
                cut.getFloor(),
                cut.getDeadLetterState().toByteArray(),
                cut.getSettledList().stream().map(ByteString::toByteArray).toList(),
                cut.getDeadLettersList().stream().map(ByteString::toByteArray).toList());
    }

    public static BackupCut.Offsets offsets(ConsumerGroupCut cut) {
        return new BackupCut.Offsets(
                ConsumerGroupMessages.fromProto(cut.getGroup()),
                cut.getOffsetsList().stream()
                        .map(one -> new BackupCut.Offset(
                                one.getTopicId(), one.getPartition(), one.getOffset(), one.getMetadata()))
                        .toList(),
                cut.getInterestTopicIdsList(),
                cut.getIsCopy());
    }
}
