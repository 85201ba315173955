package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.TierRules;
import io.holdfast.consensus.queue.QueuePolicy;
import io.holdfast.internal.v1.ChangeInclusionRequest;
import io.holdfast.internal.v1.ChangeInclusionResponse;
import io.holdfast.internal.v1.DeleteGroupCommand;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PartitionOfGroup;
import io.holdfast.internal.v1.SeekPartitionRequest;
import io.holdfast.node.queue.LocalQueues;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Includes a partition in a queue group, or excludes it. It runs at the leader of the partition, so that only the first of several new
 * consumers sets the position. Any thread; does not block.
 */
record InclusionChange(
        NodeContext node, LocalQueues queues, FeedCoordinator coordinator, ChangeInclusionRequest request) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    CompletableFuture<ChangeInclusionResponse> run() {
        return coordinator
                .inTurn(consumers -> request.hasIncludeFrom() ? include() : exclude(consumers))
                .thenApply(ok -> ChangeInclusionResponse.getDefaultInstance());
    }

    /** The position comes first: after a failure in between, the partition is still excluded. */
    private CompletableFuture<Void> include() {
        SeekPartitionRequest seek = SeekPartitionRequest.newBuilder()
                .setGroupId(request.getGroupId())
                .setPartition(request.getPartition())
                .setTo(request.getIncludeFrom())
                .build();
        return node.metadata()
                .current(TIMEOUT)
                .thenComposeAsync(
                        image -> {
                            GroupRow group = image.groups().get(request.getGroupId());
                            if (group == null || !QueuePolicy.excludes(group.getConfig(), request.getPartition())) {
                                return CompletableFuture.completedFuture(null);
                            }
                            TierRules.check(TierRules.ofNewGroup(
                                    image, node.state().topic(group), group.getName(), seek.getTo()));
                            return queues.seek(seek)
                                    .thenCompose(ok ->
                                            submit(MetadataCommand.newBuilder().setIncludePartition(place())));
                        },
                        node.executor());
    }

    private CompletableFuture<Void> exclude(int consumers) {
        if (consumers > request.getExcludeWithConsumers()) {
            throw Refusal.of(ErrorReason.ERROR_REASON_IN_USE, "close the other consumers of the subscription first");
        }
        GroupRow group = node.state().queueGroup(request.getGroupId());
        return coordinator.fenced(() -> submit(MetadataCommand.newBuilder()
                .setDeleteGroup(DeleteGroupCommand.newBuilder()
                        .setTopic(group.getTopic())
                        .setName(group.getName())
                        .setDrains(true)
                        .setOnly(place()))));
    }

    private PartitionOfGroup.Builder place() {
        return PartitionOfGroup.newBuilder().setGroupId(request.getGroupId()).setPartition(request.getPartition());
    }

    /** If the group was deleted meanwhile, the command has no effect. */
    private CompletableFuture<Void> submit(MetadataCommand.Builder command) {
        return node.metadata()
                .submit(command.build(), TIMEOUT)
                .thenCompose(reply -> node.metadata().appliedEverywhere(reply.getIndex()));
    }
}
