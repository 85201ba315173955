package io.holdfast.node.backup;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.BackupHoldCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.Reads;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.BackupCutServiceGrpc;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.HoldDeletionsRequest;
import io.holdfast.v1.HoldDeletionsResponse;
import io.holdfast.v1.ReadFormat;
import io.holdfast.v1.ReadHeldRequest;
import io.holdfast.v1.ReadHeldResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Start;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Begins and ends the holds of backups, and reads the held records. The leader of the metadata ends abandoned holds. Any thread. */
final class HoldOperations implements AutoCloseable {
    private static final long ROUND_MS = 1000;

    private final NodeContext node;
    private final Reads reads;
    private final RepeatedTask rounds;

    private final AbandonedHolds abandoned = new AbandonedHolds();

    HoldOperations(NodeContext node, Reads reads) {
        this.node = node;
        this.reads = reads;
        rounds = new RepeatedTask(
                this::releaseAbandoned,
                () -> node.state().image().holds().keepRecords(),
                ROUND_MS,
                node.executor(),
                node.timer());
    }

    CompletableFuture<HoldDeletionsResponse> hold(RequestContext context, HoldDeletionsRequest request) {
        if (request.getHoldId() == 0) {
            throw Refusal.invalid("set hold_id to a random number above 0");
        }
        if (!request.getRelease()
                && node.state().image().holds().generation(request.getHoldId()).isEmpty()) {
            node.access().audit(context, "HoldDeletions", List.of());
        }
        BackupHoldCommand.Builder command = BackupHoldCommand.newBuilder()
                .setHoldId(request.getHoldId())
                .setSchedules(request.getSchedules())
                .setRelease(request.getRelease());
        return submit(command, context.left())
                .thenCompose(reply -> {
                    if (reply.getResult() != MetadataResult.METADATA_RESULT_DONE) {
                        throw Refusal.invalid(reply.getMessage());
                    }
                    return node.metadata().appliedEverywhere(reply.getIndex());
                })
                .thenCompose(ok -> node.metadata().current(context.left()))
                .thenApply(image -> HoldDeletionsResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .setGeneration(
                                image.holds().generation(request.getHoldId()).orElse(image.version()))
                        .build());
    }

    private CompletableFuture<MetadataReply> submit(BackupHoldCommand.Builder command, Duration timeout) {
        return node.metadata()
                .submit(MetadataCommand.newBuilder().setBackupHold(command).build(), timeout);
    }

    private void releaseAbandoned() {
        Duration timeout = Duration.ofMillis(ROUND_MS);
        abandoned
                .find(
                        node.state().image().holds().all(),
                        System.nanoTime(),
                        () -> node.metadata().isLeader()
                                ? node.metadata()
                                        .current(timeout)
                                        .thenApply(image -> image.holds().all())
                                : CompletableFuture.completedFuture(List.of()))
                .thenAccept(holds -> holds.forEach(hold -> submit(
                        BackupHoldCommand.newBuilder()
                                .setHoldId(hold.getHoldId())
                                .setRelease(true),
                        timeout)));
    }

    CompletableFuture<ReadHeldResponse> read(RequestContext context, ReadHeldRequest request) {
        TopicRow topic = node.state().image().topicIncludingDeleted(request.getTopicId());
        if (topic == null
                || Integer.compareUnsigned(request.getPartition(), topic.getAssignmentsCount()) >= 0
                || TopicRole.SHARD.isOf(topic)) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND,
                    "take a new cut: the cluster does not have this partition");
        }
        GroupId partition = MetadataImage.group(topic, request.getPartition());
        ReadRequest read = ReadRequest.newBuilder()
                .setStart(Start.newBuilder().setOffset(request.getOffset()))
                .setUntilOffset(request.getUntilOffset())
                .setBytesMax(request.getBytesMax())
                .setFormat(ReadFormat.READ_FORMAT_BATCHES)
                .setUncommitted(true)
                .build();
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> reads.read(context, partition, read)
                                .thenApply(batches -> ReadHeldResponse.newBuilder()
                                        .setResponse(batches)
                                        .build()),
                        leader -> BackupCutServiceGrpc.newFutureStub(leader).readHeld(request));
    }

    @Override
    public void close() {
        rounds.close();
    }
}
