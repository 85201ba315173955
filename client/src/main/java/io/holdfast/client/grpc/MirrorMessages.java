package io.holdfast.client.grpc;

import com.google.protobuf.ByteString;
import io.holdfast.client.BackupCut;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.v1.DescribeMirrorResponse;
import io.holdfast.v1.Mirror;
import io.holdfast.v1.MirrorPartition;
import io.holdfast.v1.MirrorProgress;
import io.holdfast.v1.QueuePositionCut;
import io.holdfast.v1.Topic;
import java.util.Map;

/** Converts the messages of mirrors. */
public final class MirrorMessages {
    private MirrorMessages() {}

    public static MirrorStatus status(Topic topic) {
        Mirror mirror = topic.getMirror();
        MirrorStatus.Role role = switch (mirror.getRole()) {
            case MIRROR_ROLE_FOLLOWING -> MirrorStatus.Role.FOLLOWING;
            case MIRROR_ROLE_PROMOTING -> MirrorStatus.Role.PROMOTING;
            case MIRROR_ROLE_PROMOTED -> MirrorStatus.Role.PROMOTED;
            default -> MirrorStatus.Role.NONE;
        };
        return new MirrorStatus(
                TopicMessages.fromProto(topic),
                role,
                mirror.getEpoch(),
                mirror.getSource(),
                mirror.getSkip(),
                mirror.getQueueGroupsList(),
                topic.hasMirrorProgress() ? fromProto(topic.getMirrorProgress()) : null);
    }

    private static MirrorStatus.Progress fromProto(MirrorProgress progress) {
        return new MirrorStatus.Progress(
                progress.getLagRecords(),
                CommonMessages.fromProto(progress.getLag()),
                CommonMessages.fromProto(progress.getSilence()),
                progress.getStoppedPartitions(),
                progress.getProblem(),
                progress.getMissedRecords());
    }

    public static MirrorProgress toProto(MirrorStatus.Progress progress) {
        return MirrorProgress.newBuilder()
                .setLagRecords(progress.lagRecords())
                .setLag(CommonMessages.toProto(progress.lag()))
                .setStoppedPartitions(progress.stoppedPartitions())
                .setProblem(progress.problem())
                .setMissedRecords(progress.missedRecords())
                .build();
    }

    public static MirroredTopic fromProto(DescribeMirrorResponse response, Map<String, byte[]> projects) {
        return new MirroredTopic(
                status(response.getTopic()),
                response.getIdentity(),
                response.getDefinition().toByteArray(),
                response.hasKeepTombstones() ? CommonMessages.fromProto(response.getKeepTombstones()) : null,
                response.getFormerSubjectsMap(),
                response.getPartitionsList().stream()
                        .map(MirrorMessages::partition)
                        .toList(),
                response.getQueueGroupsList().stream()
                        .map(BackupCutMessages::queue)
                        .toList(),
                projects);
    }

    private static MirroredTopic.Partition partition(MirrorPartition one) {
        return new MirroredTopic.Partition(
                one.getError().getMessage(),
                one.getStartOffset(),
                one.getStableOffset(),
                one.getHighWatermark(),
                one.getRecordsEnd(),
                one.getSkippedList(),
                one.getUnrelayedList(),
                one.getPromotedAt(),
                one.getMissed(),
                one.getLeaderAddress(),
                one.getScheduled(),
                one.getRelayState().toByteArray(),
                one.getKeptOffset(),
                one.getLocalStartOffset());
    }

    public static QueuePositionCut toProto(BackupCut.QueuePosition position) {
        return QueuePositionCut.newBuilder()
                .setFloor(position.floor())
                .setDeadLetterState(ByteString.copyFrom(position.deadLetterState()))
                .addAllSettled(
                        position.settled().stream().map(ByteString::copyFrom).toList())
                .addAllDeadLetters(position.deadLetters().stream()
                        .map(ByteString::copyFrom)
                        .toList())
                .build();
    }
}
