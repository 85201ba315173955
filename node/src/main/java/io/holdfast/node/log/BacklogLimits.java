package io.holdfast.node.log;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.queue.BacklogAdmission;
import io.holdfast.consensus.queue.BacklogPolicy;
import io.holdfast.consensus.queue.ValueBytes;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes a batch through the {@link BacklogAdmission} of its partition, if a queue group of the topic refuses records beyond a limit. */
final class BacklogLimits {
    private BacklogLimits() {}

    /** @param appends one for each part of the batch */
    static CompletableFuture<AppendResult> append(
            MetadataImage image, PartitionReplica replica, List<RecordBatch> parts, List<BatchAppend> appends) {
        List<BacklogAdmission.Group> groups = new ArrayList<>();
        boolean limitsBytes = false;
        for (GroupRow group :
                image.groups().withBacklogRules(replica.group().group().topicId())) {
            BacklogPolicy policy = BacklogPolicy.of(group.getConfig());
            if (policy.limitsAppends()) {
                groups.add(new BacklogAdmission.Group(group.getGroupId(), group.getName()));
                limitsBytes |= policy.limitsBytes();
            }
        }
        if (groups.isEmpty()) {
            return replica.writes().append(appends);
        }
        int records = parts.stream().mapToInt(RecordBatch::recordCount).sum();
        BacklogAdmission.Batch batch = new BacklogAdmission.Batch(
                records,
                limitsBytes ? valueBytes(parts) : 0,
                BatchAppend.bytes(appends),
                () -> replica.writes().isStored(appends));
        return replica.queues()
                .coordinator()
                .admission()
                .admit(groups, batch, () -> replica.writes().append(appends));
    }

    private static long valueBytes(List<RecordBatch> parts) {
        return parts.stream()
                .flatMap(part -> RecordConversion.decode(part).stream())
                .mapToLong(ValueBytes::of)
                .sum();
    }
}
