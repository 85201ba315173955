package io.holdfast.node.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.LeaseToken;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.Settlement;

/**
 * Creates and reads the lease tokens that members receive with records. A token identifies the cluster, the queue group, the record and the
 * lease. It contains nothing that changes with a restart or an election. Group ids are never reused, so a token cannot settle a record of a
 * later group or topic with the same name. Any thread.
 */
final class LeaseTokens {
    /** A hash of the cluster id, sufficient to detect a client's mistake. */
    private final int cluster;

    LeaseTokens(String clusterId) {
        cluster = clusterId.hashCode();
    }

    ByteString of(long groupId, int partition, long offset, long leaseId) {
        return LeaseToken.newBuilder()
                .setCluster(cluster)
                .setGroupId(groupId)
                .setPartition(partition)
                .setOffset(offset)
                .setLeaseId(leaseId)
                .build()
                .toByteString();
    }

    /** @throws Refusal if the token does not belong to this group */
    LeaseSettlement read(GroupRow group, Settlement settlement) {
        LeaseToken token = settlement.hasOffset()
                ? ofOffset(group, settlement)
                : parse(WindowNotices.unmarked(settlement.getLeaseToken()));
        if (token.getCluster() != cluster) {
            throw Refusal.invalid(
                    "settle the record in the cluster that delivered it: the lease_token belongs to another cluster");
        }
        if (token.getGroupId() != group.getGroupId()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_LEASE_LOST,
                    "settle the record in the group that leased it: the lease does not belong to group '"
                            + group.getName() + "' of topic '" + group.getTopic()
                            + "', or the group was deleted and created again");
        }
        LeaseSettlement.Builder read = LeaseSettlement.newBuilder()
                .setPartition(token.getPartition())
                .setOffset(token.getOffset())
                .setLeaseId(token.getLeaseId())
                .setOutcome(settlement.getOutcome())
                .setByOffset(settlement.hasOffset())
                .setCumulative(settlement.hasOffset() && settlement.getCumulative())
                .setReason(settlement.getReason());
        if (settlement.hasDelay()) {
            read.setDelay(settlement.getDelay());
        }
        return read.build();
    }

    private LeaseToken ofOffset(GroupRow group, Settlement settlement) {
        if (settlement.getPartition() < 0
                || settlement.getOffset() < 0
                || settlement.getOffset() == Long.MAX_VALUE
                || (settlement.getCumulative() && settlement.getOutcome() != Outcome.OUTCOME_ACCEPT)) {
            throw Refusal.invalid("name the partition and offset of a delivery, and set cumulative only to accept");
        }
        return LeaseToken.newBuilder()
                .setCluster(cluster)
                .setGroupId(group.getGroupId())
                .setPartition(settlement.getPartition())
                .setOffset(settlement.getOffset())
                .build();
    }

    private static LeaseToken parse(ByteString bytes) {
        try {
            LeaseToken token = LeaseToken.parseFrom(bytes);
            if (token.getLeaseId() > 0
                    && token.getPartition() >= 0
                    && token.getOffset() >= 0
                    && token.getOffset() < Long.MAX_VALUE
                    && token.getUnknownFields().asMap().isEmpty()) {
                return token;
            }
        } catch (InvalidProtocolBufferException e) {
            // refused below
        }
        throw Refusal.invalid("settle with the lease_token of a delivery, unchanged");
    }
}
