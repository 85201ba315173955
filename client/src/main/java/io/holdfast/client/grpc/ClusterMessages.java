package io.holdfast.client.grpc;

import io.holdfast.client.ClusterDescription;
import io.holdfast.client.ClusterEvent;
import io.holdfast.client.FeatureLevels;
import io.holdfast.client.HealthDescription;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.NodeState;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaMoves;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.ReplicaTier;
import io.holdfast.client.Replication;
import io.holdfast.client.ScrubStatus;
import io.holdfast.client.TopicPartition;
import io.holdfast.v1.DamagedReplica;
import io.holdfast.v1.DescribeClusterResponse;
import io.holdfast.v1.NodeFacts;
import io.holdfast.v1.NodeStatus;
import io.holdfast.v1.RaiseFeatureLevelResponse;
import io.holdfast.v1.ReplicaState;
import io.holdfast.v1.ReplicaStatus;
import io.holdfast.v1.ReplicaTierStatus;
import io.holdfast.v1.ReplicationStatus;
import io.holdfast.v1.SetNodeStateResponse;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Messages of the cluster and scrub services. */
public final class ClusterMessages {
    private ClusterMessages() {}

    public static ClusterDescription description(DescribeClusterResponse cluster) {
        NodeFacts facts = cluster.getFacts();
        return new ClusterDescription(
                cluster.getHeader().getClusterId(),
                cluster.getNodesList().stream().map(ClusterMessages::fromProto).toList(),
                cluster.getMetadataLeaderNode(),
                cluster.getTopics(),
                cluster.getPartitions(),
                cluster.getFeatureLevel(),
                cluster.getReplicasList().stream()
                        .map(ClusterMessages::fromProto)
                        .toList(),
                new ClusterDescription.AnsweringNode(
                        cluster.getHeader().getNodeId(),
                        CommonMessages.fromProto(facts.getNow()),
                        CommonMessages.fromProto(facts.getStarted()),
                        facts.getDiskBytes(),
                        facts.getDiskFreeBytes(),
                        facts.getDiskFull()),
                cluster.getHighestFeatureLevel());
    }

    private static NodeDescription fromProto(NodeStatus status) {
        return new NodeDescription(
                status.getNode().getNodeId(),
                status.getNode().getAddress(),
                status.getNode().getRack(),
                status.getNode().getVersion(),
                status.getReachable(),
                fromProto(status.getState()),
                status.getVotesOnMetadata(),
                status.getReplicas(),
                status.getPreferredLeaders(),
                status.getArriving(),
                status.getLeaving());
    }

    private static NodeState fromProto(io.holdfast.v1.NodeState state) {
        return switch (state) {
            case NODE_STATE_CORDONED -> NodeState.CORDONED;
            case NODE_STATE_DRAINING -> NodeState.DRAINING;
            case NODE_STATE_REMOVING -> NodeState.REMOVING;
            default -> NodeState.ACTIVE;
        };
    }

    public static io.holdfast.v1.NodeState toProto(NodeState state) {
        return io.holdfast.v1.NodeState.valueOf("NODE_STATE_" + state);
    }

    private static ReplicaDescription fromProto(ReplicaStatus replica) {
        return new ReplicaDescription(
                CommonMessages.fromProto(replica.getPartition()),
                fromProto(replica.getRole()),
                replica.getTerm(),
                replica.getLogStartOffset(),
                replica.getHighWatermark(),
                replica.getAppliedIndex(),
                replica.getCommittedIndex(),
                replica.getBytesOnDisk(),
                replica.getDamage(),
                replica.hasStableOffset() ? replica.getStableOffset() : replica.getHighWatermark(),
                replica.getOldestTransaction(),
                replica.getHeldBy(),
                replica.getHeldFromOffset(),
                replica.hasTier() ? fromProto(replica.getTier()) : null);
    }

    private static ReplicaTier fromProto(ReplicaTierStatus tier) {
        return new ReplicaTier(
                tier.getLocalStartOffset(),
                tier.getObjects(),
                tier.getBytes(),
                tier.getGarbageObjects(),
                tier.getProblem(),
                tier.getDamagedObjectsList());
    }

    private static ReplicaRole fromProto(io.holdfast.v1.ReplicaRole role) {
        return switch (role) {
            case REPLICA_ROLE_LEADER -> ReplicaRole.LEADER;
            case REPLICA_ROLE_CANDIDATE -> ReplicaRole.CANDIDATE;
            case REPLICA_ROLE_JOINING -> ReplicaRole.JOINING;
            case REPLICA_ROLE_DAMAGED -> ReplicaRole.DAMAGED;
            case REPLICA_ROLE_HIBERNATED -> ReplicaRole.HIBERNATED;
            default -> ReplicaRole.FOLLOWER;
        };
    }

    public static HealthDescription health(DescribeClusterResponse cluster) {
        Map<TopicPartition, Replication> impaired = new LinkedHashMap<>();
        cluster.getImpairedList()
                .forEach(one -> impaired.put(CommonMessages.fromProto(one.getPartition()), fromProto(one)));
        Map<Integer, String> notReady = new TreeMap<>();
        cluster.getNodesList().stream()
                .filter(node -> !node.getNotReady().isEmpty())
                .forEach(node -> notReady.put(node.getNode().getNodeId(), node.getNotReady()));
        Map<Integer, String> diskTroubles = new TreeMap<>();
        cluster.getNodesList().stream()
                .filter(node -> !node.getDiskTrouble().isEmpty())
                .forEach(node -> diskTroubles.put(node.getNode().getNodeId(), node.getDiskTrouble()));
        return new HealthDescription(
                cluster.getUnavailable().getCount(),
                cluster.getUnderReplicated().getCount(),
                cluster.hasMetadata() ? fromProto(cluster.getMetadata()) : null,
                Collections.unmodifiableMap(impaired),
                Collections.unmodifiableMap(notReady),
                cluster.getDrainingGroupsList().stream()
                        .map(group -> new HealthDescription.DrainingGroup(
                                group.getName(), group.getTopic(), CommonMessages.fromProto(group.getDeleted())))
                        .toList(),
                cluster.getDeletedHomesList().stream()
                        .map(home -> new HealthDescription.DeletedHome(
                                home.getName(), home.getTopic(), CommonMessages.fromProto(home.getDeleted())))
                        .toList(),
                Collections.unmodifiableMap(diskTroubles),
                cluster.getWaitingForRoomList().stream()
                        .map(CommonMessages::fromProto)
                        .toList());
    }

    private static Replication fromProto(ReplicationStatus status) {
        Map<Integer, Replication.State> replicas = new TreeMap<>();
        status.getReplicasList().forEach(one -> replicas.put(one.getNodeId(), fromProto(one.getState())));
        Replication.Condition condition = switch (status.getCondition()) {
            case GROUP_CONDITION_HEALTHY -> Replication.Condition.HEALTHY;
            case GROUP_CONDITION_UNDER_REPLICATED -> Replication.Condition.UNDER_REPLICATED;
            case GROUP_CONDITION_MAJORITY_DOWN -> Replication.Condition.MAJORITY_DOWN;
            case GROUP_CONDITION_MAJORITY_LOST -> Replication.Condition.MAJORITY_LOST;
            default -> Replication.Condition.RECOVERING;
        };
        return new Replication(condition, Collections.unmodifiableMap(replicas));
    }

    private static Replication.State fromProto(ReplicaState state) {
        return switch (state) {
            case REPLICA_STATE_IN_SYNC -> Replication.State.IN_SYNC;
            case REPLICA_STATE_LEADERLESS -> Replication.State.LEADERLESS;
            case REPLICA_STATE_JOINING -> Replication.State.JOINING;
            case REPLICA_STATE_EMPTY -> Replication.State.EMPTY;
            case REPLICA_STATE_DAMAGED -> Replication.State.DAMAGED;
            case REPLICA_STATE_STARTING -> Replication.State.STARTING;
            case REPLICA_STATE_DOWN -> Replication.State.DOWN;
            default -> Replication.State.BEHIND;
        };
    }

    public static ReplicaMoves moves(SetNodeStateResponse response) {
        return new ReplicaMoves(
                response.getMovesList().stream()
                        .map(move -> new ReplicaMoves.Move(
                                CommonMessages.fromProto(move.getPartition()),
                                move.getFromNodesList(),
                                move.getToNodesList(),
                                move.getReason()))
                        .toList(),
                response.getStuckList().stream().map(CommonMessages::fromProto).toList(),
                response.getWaitingForRoomList().stream()
                        .map(CommonMessages::fromProto)
                        .toList());
    }

    public static FeatureLevels featureLevels(RaiseFeatureLevelResponse response) {
        return new FeatureLevels(response.getBefore(), response.getAfter(), response.getHeldBackByList());
    }

    public static ClusterEvent event(io.holdfast.v1.ClusterEvent event) {
        return new ClusterEvent(
                event.getNumber(),
                CommonMessages.fromProto(event.getTime()),
                event.getText(),
                event.getDisplayText().isEmpty() ? event.getText() : event.getDisplayText());
    }

    public static ScrubStatus scrubStatus(io.holdfast.v1.ScrubStatus status) {
        return new ScrubStatus(
                status.getRunning(),
                status.getBytesChecked(),
                status.getBytesTotal(),
                status.hasFinished() ? CommonMessages.fromProto(status.getFinished()) : null,
                damage(status.getDamagedList()),
                status.getObjectsChecked(),
                damage(status.getDamagedObjectsList()));
    }

    private static List<ScrubStatus.Damage> damage(List<DamagedReplica> all) {
        return all.stream()
                .map(damage -> new ScrubStatus.Damage(
                        CommonMessages.fromProto(damage.getPartition()), damage.getReason(), damage.getRepaired()))
                .toList();
    }
}
