package io.holdfast.client;

import com.google.protobuf.ByteString;
import io.holdfast.client.grpc.BackupCutMessages;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.v1.BackupCutServiceGrpc;
import io.holdfast.v1.HoldDeletionsRequest;
import io.holdfast.v1.QueueGroupCut;
import io.holdfast.v1.ReadHeldRequest;
import io.holdfast.v1.RestoreProgressRequest;
import io.holdfast.v1.TakeCutRequest;
import io.holdfast.v1.TakeCutResponse;
import io.holdfast.v1.TopicCut;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Takes a {@link BackupCut}, and puts its parts back. To take a cut, a user must be permitted to read all topics.
 * Methods block and throw {@link HoldfastException}. Thread-safe.
 */
public final class BackupCuts {
    private static final int RELAY_BOUNDS_MAX = 4000;
    private static final long CUT_SECONDS_MAX = 60;

    private final UnaryCalls calls;

    BackupCuts(UnaryCalls calls) {
        this.calls = calls;
    }

    /**
     * Keeps the cluster from deleting records for 30 s.
     *
     * @param holdId a random number above 0; the same one renews the hold
     * @param schedules whether scheduled records stay as they are too
     * @return a number that changes only if the hold has ended meanwhile
     */
    public long hold(long holdId, boolean schedules) {
        return hold(HoldDeletionsRequest.newBuilder()
                .setHoldId(holdId)
                .setSchedules(schedules)
                .build());
    }

    public void release(long holdId) {
        hold(HoldDeletionsRequest.newBuilder()
                .setHoldId(holdId)
                .setRelease(true)
                .build());
    }

    private long hold(HoldDeletionsRequest request) {
        return calls.repeat(BackupCutServiceGrpc::newBlockingStub, service -> service.holdDeletions(request))
                .getGeneration();
    }

    /** @param commitWait how long the commit of a transaction may wait for the cut; at most 30 s */
    public BackupCut take(Duration commitWait) {
        TakeCutRequest.Builder request = TakeCutRequest.newBuilder();
        request.getCommitWaitBuilder().setSeconds(commitWait.getSeconds()).setNanos(commitWait.getNano());
        TakeCutResponse cut = calls.call(
                true,
                null,
                channel -> BackupCutServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(CUT_SECONDS_MAX, TimeUnit.SECONDS)
                        .takeCut(request.build()));
        return BackupCutMessages.fromProto(
                cut,
                ProjectBackups.entries(
                        cut.getTopicsList().stream().map(TopicCut::getTopic),
                        cut.getTopicsList().stream()
                                .flatMap(topic -> topic.getQueueGroupsList().stream())
                                .map(QueueGroupCut::getGroup)));
    }

    /** Like {@link BackupAdmin#read}, but also behind open transactions, and from a topic that was deleted during the hold. */
    public StoredBatches read(TopicPartition partition, long offset, long untilOffset, int bytesMax) {
        try { // only an ordinary read avoids a damaged replica
            return new BackupAdmin(calls).read(partition, offset, untilOffset, bytesMax, true);
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.TOPIC_DELETED && e.reason() != ErrorReason.TOPIC_NOT_FOUND) {
                throw e;
            }
        }
        ReadHeldRequest request = ReadHeldRequest.newBuilder()
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .setOffset(offset)
                .setUntilOffset(untilOffset)
                .setBytesMax(bytesMax)
                .build();
        return BackupAdmin.batches(
                calls.repeat(BackupCutServiceGrpc::newBlockingStub, service -> service.readHeld(request))
                        .getResponse());
    }

    /** Call it after {@link BackupAdmin#restorePosition}. Dead letters leave at once, so restore their targets first. */
    public void restoreQueuePart(TopicPartition partition, String group, byte[] part) {
        restore(
                partition,
                RestoreProgressRequest.newBuilder().setQueueGroup(group).setQueuePart(ByteString.copyFrom(part)));
    }

    /** Lets the waiting records of these subjects reach bound queues. Call it before {@link #restoreUnrelayed(TopicPartition, List)}. */
    public void restoreFormerSubjects(String topic, Map<String, Long> formerSubjects) {
        if (!formerSubjects.isEmpty()) {
            restore(
                    TopicPartition.of(topic, 0),
                    RestoreProgressRequest.newBuilder().putAllFormerSubjects(formerSubjects));
        }
    }

    /** Takes records to the queues that are bound to their subjects. Beyond 2,000 ranges, queues also get the records between them. */
    public void restoreUnrelayed(TopicPartition partition, List<Long> ranges) {
        restore(partition, unrelayed(ranges));
    }

    /**
     * The same with the state of the relay, if that is not empty. Each queue then gets only the records that it lacks, also through bindings
     * that were removed meanwhile. Restore the queues first. The state needs the permission to alter the cluster.
     */
    public void restoreUnrelayed(TopicPartition partition, List<Long> ranges, byte[] relayState) {
        restore(partition, unrelayed(ranges).setRelayState(ByteString.copyFrom(relayState)));
    }

    private static RestoreProgressRequest.Builder unrelayed(List<Long> ranges) {
        List<Long> joined = new ArrayList<>(ranges);
        if (joined.size() > RELAY_BOUNDS_MAX) {
            joined.subList(RELAY_BOUNDS_MAX - 1, joined.size() - 1).clear();
        }
        return RestoreProgressRequest.newBuilder().addAllUnrelayed(joined);
    }

    private void restore(TopicPartition partition, RestoreProgressRequest.Builder request) {
        request.setPartition(CommonMessages.toProto(partition));
        calls.repeat(BackupCutServiceGrpc::newBlockingStub, service -> service.restoreProgress(request.build()));
    }
}
