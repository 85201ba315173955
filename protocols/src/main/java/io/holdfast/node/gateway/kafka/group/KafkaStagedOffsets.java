package io.holdfast.node.gateway.kafka.group;

import io.holdfast.node.gateway.kafka.transaction.TransactionCall;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.GroupOffset;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.protocols.kafka.PartitionRef;
import io.holdfast.v1.TransactionRef;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;

/**
 * The offsets that a Kafka producer sends to its transaction. A member that has lost a partition gets a code after which the producer aborts.
 * Any thread.
 */
public final class KafkaStagedOffsets {
    private final KafkaContext gateway;
    private final KafkaOffsets commits;
    private final KafkaGroups groups;
    private final KafkaMembers members;

    public KafkaStagedOffsets(KafkaContext gateway, KafkaOffsets commits, KafkaGroups groups, KafkaMembers members) {
        this.gateway = gateway;
        this.commits = commits;
        this.groups = groups;
        this.members = members;
    }

    public CompletableFuture<TxnOffsetCommitResponseData> stage(
            RequestContext context, TxnOffsetCommitRequestData request, TransactionCall call) {
        TransactionRef transaction =
                call.transaction(request.transactionalId(), request.producerId(), request.producerEpoch());
        OffsetCommitRequestData commit = asCommit(request);
        return commits.commit(
                        context,
                        commit,
                        valid -> groups.admitCommit(context, commit.groupId())
                                .thenCompose(refusal -> refusal == KafkaErrors.NONE
                                        ? stage(context, transaction, commit, valid)
                                        : CompletableFuture.completedFuture(refusal))
                                .exceptionally(call::code)
                                .thenApply(code -> KafkaOffsets.all(valid, code)))
                .thenApply(KafkaStagedOffsets::response);
    }

    private CompletableFuture<Short> stage(
            RequestContext context,
            TransactionRef transaction,
            OffsetCommitRequestData commit,
            Map<PartitionRef, GroupOffset> offsets) {
        Set<String> stored = gateway.groups().storedMembers(commit.groupId());
        boolean namesMember = !commit.memberId().isEmpty() || commit.generationIdOrMemberEpoch() >= 0;
        boolean isClassic = namesMember && stored.isEmpty();
        short refusal = isClassic ? groups.mayCommit(commit) : KafkaErrors.NONE;
        if (refusal != KafkaErrors.NONE || offsets.isEmpty()) {
            return CompletableFuture.completedFuture(refusal);
        }
        if (namesMember && !isClassic) {
            return stored.contains(commit.memberId())
                    ? stageOfMember(context, transaction, commit, offsets)
                    : CompletableFuture.completedFuture(KafkaErrors.UNKNOWN_MEMBER_ID);
        }
        // After a rebalance meanwhile, the next owner of a partition may have read its offset without waiting for
        // these.
        return gateway.offsets()
                .stage(context, transaction, commit.groupId(), offsets)
                .thenApply(ok -> isClassic ? groups.mayCommit(commit) : KafkaErrors.NONE);
    }

    private CompletableFuture<Short> stageOfMember(
            RequestContext context,
            TransactionRef transaction,
            OffsetCommitRequestData commit,
            Map<PartitionRef, GroupOffset> offsets) {
        String group = commit.groupId();
        String member = commit.memberId();
        if (offsets.values().stream().anyMatch(one -> one.offset() < 0)) {
            return CompletableFuture.completedFuture(KafkaErrors.INVALID_REQUEST);
        }
        if (offsets.keySet().stream().anyMatch(place -> members.isRestarting(group, member, place))) {
            return CompletableFuture.completedFuture(KafkaErrors.ILLEGAL_GENERATION);
        }
        return gateway.offsets()
                .stageOfMember(context, transaction, group, member, commit.generationIdOrMemberEpoch(), offsets)
                .thenApply(lost -> lost.isEmpty() ? KafkaErrors.NONE : KafkaErrors.ILLEGAL_GENERATION);
    }

    private static OffsetCommitRequestData asCommit(TxnOffsetCommitRequestData request) {
        return new OffsetCommitRequestData()
                .setGroupId(request.groupId())
                .setMemberId(request.memberId())
                .setGroupInstanceId(request.groupInstanceId())
                .setGenerationIdOrMemberEpoch(request.generationIdOrMemberEpoch())
                .setTopics(request.topics().stream()
                        .map(topic -> new OffsetCommitRequestTopic()
                                .setName(topic.name())
                                .setPartitions(topic.partitions().stream()
                                        .map(one -> new OffsetCommitRequestPartition()
                                                .setPartitionIndex(one.partitionIndex())
                                                .setCommittedOffset(one.committedOffset())
                                                .setCommittedLeaderEpoch(one.committedLeaderEpoch())
                                                .setCommittedMetadata(one.committedMetadata()))
                                        .toList()))
                        .toList());
    }

    private static TxnOffsetCommitResponseData response(OffsetCommitResponseData committed) {
        return new TxnOffsetCommitResponseData()
                .setTopics(committed.topics().stream()
                        .map(topic -> new TxnOffsetCommitResponseTopic()
                                .setName(topic.name())
                                .setPartitions(topic.partitions().stream()
                                        .map(one -> new TxnOffsetCommitResponsePartition()
                                                .setPartitionIndex(one.partitionIndex())
                                                .setErrorCode(one.errorCode()))
                                        .toList()))
                        .toList());
    }
}
