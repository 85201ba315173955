package io.holdfast.node.admin;

import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.metadata.RelayedTopics;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DrainingGroupRow;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.GroupHealth;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.request.Headers;
import io.holdfast.record.WallClock;
import io.holdfast.storage.log.RecordCount;
import io.holdfast.v1.DescribeClusterRequest;
import io.holdfast.v1.DescribeClusterResponse;
import io.holdfast.v1.DrainingGroup;
import io.holdfast.v1.NodeFacts;
import io.holdfast.v1.NodeStatus;
import io.holdfast.v1.ReplicaRole;
import io.holdfast.v1.ReplicaStatus;
import io.holdfast.v1.ReplicationStatus;
import io.holdfast.v1.TopicPartition;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Describes the cluster as this node sees it: the nodes, and the replicas of this node. Any thread. */
final class ClusterReport {
    private static final long PING_MS = 700;
    private static final int DRAINING_MAX = 100;

    private final ClusterState state;
    private final MetadataReplica metadata;
    private final NodeChannels channels;
    private final DiskFacts disk;
    private final Headers headers;
    private final RecordHolders holders;

    ClusterReport(
            ClusterState state,
            MetadataReplica metadata,
            NodeChannels channels,
            DiskFacts disk,
            Headers headers,
            RecordHolders holders) {
        this.state = state;
        this.metadata = metadata;
        this.channels = channels;
        this.disk = disk;
        this.headers = headers;
        this.holders = holders;
    }

    /** @param maySee whether the caller may see a transactional id */
    CompletableFuture<DescribeClusterResponse> describe(DescribeClusterRequest request, Predicate<String> maySee) {
        List<CompletableFuture<NodeStatus>> nodes = new ArrayList<>();
        Set<String> only = Set.copyOf(request.getTopicsList());
        MetadataImage image = state.image();
        Map<Integer, NodeStatus.Builder> statuses = statuses(image);
        image.nodes()
                .values()
                .forEach(node ->
                        nodes.add(reachable(node, statuses.getOrDefault(node.getNodeId(), NodeStatus.newBuilder()))));
        DescribeClusterResponse.Builder response = DescribeClusterResponse.newBuilder();
        // Counting can read from disk, so it does not run on the thread that gets the answers of the nodes.
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            if (request.getReplicas() && (only.isEmpty() || only.contains(topic.getName()))) {
                addReplicas(response, topic, !only.isEmpty(), maySee);
            }
        }
        return CompletableFuture.allOf(nodes.toArray(CompletableFuture[]::new)).thenApply(ok -> {
            response.setHeader(headers.header().setTerm(metadata.term()))
                    .setMetadataLeaderNode(metadata.leaderNode())
                    .setFacts(facts())
                    .setHighestFeatureLevel(FeatureLevel.highest(state.image()))
                    .setFeatureLevel(state.image().clusterNodes().featureLevel());
            nodes.forEach(node -> response.addNodes(node.join()));
            addHealth(response, request.getReplicas(), only);
            return response.build();
        });
    }

    private void addHealth(DescribeClusterResponse.Builder response, boolean inDetail, Set<String> only) {
        MetadataImage image = state.image();
        Map<TopicPartition, GroupHealth> impaired = state.health().impaired();
        PartitionCounts.add(response, image.topicsIncludingDeleted().values(), impaired);
        response.setMetadata(toApi(state.health().of(GroupId.METADATA)));
        if (inDetail) {
            impaired.keySet().removeIf(partition -> !only.isEmpty() && !only.contains(partition.getTopic()));
            impaired.forEach(
                    (partition, health) -> response.addImpaired(toApi(health).setPartition(partition)));
            if (only.isEmpty()) {
                response.addAllWaitingForRoom(NodePlans.waitingForRoom(state));
            }
            image.draining().all().stream()
                    .sorted(Comparator.comparingLong(DrainingGroupRow::getDeletedMs))
                    .limit(DRAINING_MAX)
                    .forEach(row -> response.addDrainingGroups(toApi(row, image)));
            RelayedTopics.deleted(image)
                    .sorted(Comparator.comparingLong(
                            topic -> topic.getDeletedHome().getDeletedMs()))
                    .limit(DRAINING_MAX)
                    .forEach(topic -> response.addDeletedHomesBuilder()
                            .setName(topic.getDeletedHome().getName())
                            .setTopic(topic.getName())
                            .setDeleted(
                                    Timestamps.fromMillis(topic.getDeletedHome().getDeletedMs())));
        }
    }

    private static ReplicationStatus.Builder toApi(GroupHealth health) {
        ReplicationStatus.Builder status = ReplicationStatus.newBuilder().setCondition(health.condition());
        health.replicas()
                .forEach((node, replica) ->
                        status.addReplicasBuilder().setNodeId(node).setState(replica));
        return status;
    }

    private static DrainingGroup toApi(DrainingGroupRow row, MetadataImage image) {
        GroupRow group = row.getGroup();
        TopicRow topic = image.topicIncludingDeleted(group.getTopicId());
        return DrainingGroup.newBuilder()
                .setName(row.hasQueue() ? row.getQueue().getName() : group.getTopic() + "/" + group.getName())
                .setTopic(topic == null ? group.getTopic() : topic.getName())
                .setDeleted(Timestamps.fromMillis(row.getDeletedMs()))
                .build();
    }

    private NodeFacts facts() {
        return NodeFacts.newBuilder()
                .setNow(Timestamps.fromMillis(WallClock.millis()))
                .setStarted(Timestamps.fromMillis(
                        ManagementFactory.getRuntimeMXBean().getStartTime()))
                .setDiskFull(disk.isNearlyFull()) // measures the disk again
                .setDiskBytes(disk.totalBytes())
                .setDiskFreeBytes(disk.freeBytes())
                .build();
    }

    /** The status of each node, as far as the metadata contain it. */
    private Map<Integer, NodeStatus.Builder> statuses(MetadataImage image) {
        Map<Integer, NodeStatus.Builder> statuses = new HashMap<>();
        Set<Integer> voters = new HashSet<>();
        metadata.voters().forEach(peer -> voters.add(peer.nodeId()));
        image.nodes()
                .values()
                .forEach(node -> statuses.put(
                        node.getNodeId(),
                        NodeStatus.newBuilder()
                                .setNode(RouteOperations.toApi(node))
                                .setState(image.clusterNodes().state(node.getNodeId()))
                                .setVotesOnMetadata(voters.contains(node.getNodeId()))));
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (PartitionAssignment assignment : topic.getAssignmentsList()) {
                count(statuses, assignment);
            }
        }
        return statuses;
    }

    private static void count(Map<Integer, NodeStatus.Builder> statuses, PartitionAssignment assignment) {
        List<Integer> nodes = assignment.getReplicaNodesList();
        NodeStatus.Builder first = statuses.get(nodes.get(0));
        if (first != null) {
            first.setPreferredLeaders(first.getPreferredLeaders() + 1);
        }
        for (int node : nodes) {
            NodeStatus.Builder status = statuses.get(node);
            if (status != null) {
                boolean arrives = assignment.getArrivingNodesList().contains(node);
                status.setReplicas(status.getReplicas() + 1).setArriving(status.getArriving() + (arrives ? 1 : 0));
            }
        }
        for (int node : assignment.getLeavingNodesList()) {
            NodeStatus.Builder status = statuses.get(node);
            if (status != null) {
                status.setLeaving(status.getLeaving() + 1);
            }
        }
    }

    private CompletableFuture<NodeStatus> reachable(NodeRow node, NodeStatus.Builder status) {
        CompletableFuture<Boolean> answers = node.getNodeId() == state.nodeId()
                ? CompletableFuture.completedFuture(true)
                : state.health().refresh(node, channels, PING_MS);
        return answers.thenApply(isReachable -> status.setReachable(isReachable)
                .setDiskTrouble(isReachable ? state.disks().of(node.getNodeId()).getTrouble() : "")
                .setNotReady(
                        isReachable ? state.health().report(node.getNodeId()).getNotReady() : "")
                .build());
    }

    private void addReplicas(
            DescribeClusterResponse.Builder response, TopicRow topic, boolean countsRecords, Predicate<String> maySee) {
        for (int p = 0; p < topic.getAssignmentsCount(); p++) {
            GroupId group = GroupId.ofPartition(topic.getTopicId(), p);
            ReplicaStatus.Builder status =
                    ReplicaStatus.newBuilder().setPartition(MetadataImage.topicPartition(topic, p));
            PartitionReplica replica = state.replica(group);
            String damage = state.damaged().here().get(group);
            if (replica != null) {
                damage = replica.damage() != null ? replica.damage() : damage;
                status.setRole(role(replica))
                        .setTerm(replica.group().term())
                        .setLogStartOffset(replica.log().firstOffset())
                        .setHighWatermark(replica.highWatermark())
                        .setSkippedOffsets(
                                replica.log().skipped().within(replica.log().firstOffset(), replica.highWatermark()))
                        .setAppliedIndex(Math.max(0, replica.group().appliedIndex()))
                        .setCommittedIndex(Math.max(0, replica.group().committedIndex()))
                        .setBytesOnDisk(replica.log().bytesOnDisk());
                if (countsRecords) {
                    RecordCount count = replica.log().count(0, Long.MAX_VALUE);
                    status.setRecords(count.records()).setRecordsIsUpperBound(count.isUpperBound());
                }
                if (state.image().tier().has(topic.getTopicId())) {
                    status.setTier(replica.tier().status());
                }
                addOldestTransaction(status, replica, maySee);
                holders.lastHold(group)
                        .filter(hold -> state.leads(replica))
                        .ifPresent(
                                hold -> status.setHeldBy(hold.holder().text()).setHeldFromOffset(hold.offset()));
            } else if (damage == null) {
                continue;
            }
            if (damage != null) {
                status.setRole(ReplicaRole.REPLICA_ROLE_DAMAGED).setDamage(damage);
            }
            response.addReplicas(status);
        }
    }

    private static void addOldestTransaction(
            ReplicaStatus.Builder status, PartitionReplica replica, Predicate<String> maySee) {
        if (replica.stableOffset() >= status.getHighWatermark()) {
            return;
        }
        replica.openTransactions().stream().findFirst().ifPresent(oldest -> {
            Long first = oldest.firstOffset();
            if (first != null && first < status.getHighWatermark()) {
                String id = oldest.stamp().getId();
                status.setStableOffset(first).setOldestTransaction(maySee.test(id) ? id : "");
            }
        });
    }

    private static ReplicaRole role(PartitionReplica replica) {
        if (replica.group().isLeader()) {
            return ReplicaRole.REPLICA_ROLE_LEADER;
        }
        if (!replica.group().isMember() || replica.isCopying()) {
            return ReplicaRole.REPLICA_ROLE_JOINING;
        }
        if (replica.isHibernated()) {
            return ReplicaRole.REPLICA_ROLE_HIBERNATED;
        }
        return replica.group().isCandidate() ? ReplicaRole.REPLICA_ROLE_CANDIDATE : ReplicaRole.REPLICA_ROLE_FOLLOWER;
    }
}
