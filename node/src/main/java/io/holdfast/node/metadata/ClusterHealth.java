package io.holdfast.node.metadata;

import static io.holdfast.v1.ReplicaState.REPLICA_STATE_BEHIND;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_DOWN;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_EMPTY;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_IN_SYNC;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_JOINING;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_LEADERLESS;
import static io.holdfast.v1.ReplicaState.REPLICA_STATE_STARTING;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.DiskReport;
import io.holdfast.internal.v1.HealthReport;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.v1.GroupCondition;
import io.holdfast.v1.ReplicaState;
import io.holdfast.v1.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The one source of health: which replicas of each Raft group are up and have caught up. Each node examines its own replicas, and reports
 * those that are not in sync. This class has the last report of each node (docs/design/cluster.md). In memory only. Any thread.
 */
public final class ClusterHealth {
    /** The report of a node that has not examined its replicas yet. */
    public static final HealthReport NOT_EXAMINED =
            HealthReport.newBuilder().setNotReady("the node is starting").build();

    private static final HelloRequest QUESTION =
            HelloRequest.newBuilder().setWantsHealth(true).build();

    private final ClusterState state;
    private final Map<Integer, Heard> reports = new ConcurrentHashMap<>();
    private final Set<Integer> silent = ConcurrentHashMap.newKeySet();
    private volatile Supplier<List<Peer>> metadataVoters = List::of;

    private volatile boolean lacksStoreHere;

    private record Heard(String incarnation, HealthReport report, Map<GroupId, ReplicaState> replicas) {}

    ClusterHealth(ClusterState state) {
        this.state = state;
    }

    // ---- reports

    /** Asks another node for its report. Completes with whether the node has answered. */
    public CompletableFuture<Boolean> refresh(NodeRow node, NodeChannels channels, long timeoutMs) {
        int id = node.getNodeId();
        return channels.ask(node.getNodeAddress(), timeoutMs, stub -> stub.hello(QUESTION))
                .handle((answer, failure) -> {
                    boolean answers = failure == null && answer.getNode().getNodeId() == id;
                    if (answers) {
                        reported(id, answer.getNode().getIncarnation(), answer.getHealth());
                        state.space().answered(id, answer);
                        silent.remove(id);
                    } else {
                        silent.add(id);
                    }
                    return answers;
                });
    }

    /** Records the report of a node, which can be this one. */
    public void reported(int node, String incarnation, HealthReport report) {
        Heard before = reports.get(node);
        if (before == null || !before.incarnation.equals(incarnation) || !before.report.equals(report)) {
            Map<GroupId, ReplicaState> replicas = new HashMap<>();
            report.getReplicasList()
                    .forEach(one -> replicas.put(GroupId.of(one.getGroupId().toByteArray()), one.getState()));
            reports.put(node, new Heard(incarnation, report, replicas));
        }
    }

    public void useMetadataVoters(Supplier<List<Peer>> voters) {
        metadataVoters = voters;
    }

    /** A sick disk shows at once, because the examination of the replicas can itself wait for it. */
    public HealthReport report(int node) {
        Heard heard = reports.get(node);
        HealthReport report = heard == null ? NOT_EXAMINED : heard.report;
        DiskReport disk = state.disks().of(node);
        return disk.getIsSick()
                ? report.toBuilder().setNotReady(disk.getTrouble()).build()
                : report;
    }

    public void setLacksStore(boolean lacksStore) {
        lacksStoreHere = lacksStore;
    }

    // ---- questions

    /** Whether a node cannot use the store of the tier, although another one can. */
    public boolean lacksStore(int node) {
        return node == state.nodeId() ? lacksStoreHere : report(node).getLacksStore();
    }

    /** DOWN, EMPTY or STARTING if that holds for all replicas of a node. Otherwise IN_SYNC: its report names the exceptions. */
    public ReplicaState ofNode(int node) {
        NodeRow registered = state.image().nodes().get(node);
        Heard heard = reports.get(node);
        if (registered == null || silent.contains(node)) {
            return REPLICA_STATE_DOWN;
        }
        if (heard != null && !heard.incarnation.equals(registered.getIncarnation())) {
            return REPLICA_STATE_EMPTY;
        }
        if (state.isDown(node)) {
            return REPLICA_STATE_DOWN;
        }
        return report(node).getMetadataVersion() == 0 ? REPLICA_STATE_STARTING : REPLICA_STATE_IN_SYNC;
    }

    /** Whether the node answers, has finished its start, and has caught up with what it had missed. */
    public boolean isReady(int node) {
        return ofNode(node) == REPLICA_STATE_IN_SYNC
                && report(node).getNotReady().isEmpty();
    }

    /** Another node that can answer, if the replica on this node is no member of its group yet, or its disk is sick. Otherwise 0. */
    public int substituteFor(GroupId group) {
        if (state.disks().standsAsideHere(group)) {
            return state.leader(group);
        }
        ReplicaState own = reportedState(group, state.nodeId());
        return own == REPLICA_STATE_EMPTY || own == REPLICA_STATE_JOINING
                ? of(group).inSync().stream().findFirst().orElse(0)
                : 0;
    }

    /** Whether the replica on this node does not keep up with its group, while one on another node does. */
    public boolean isLeftBehind(GroupId group) {
        ReplicaState own = reportedState(group, state.nodeId());
        return (own == REPLICA_STATE_BEHIND || own == REPLICA_STATE_LEADERLESS)
                && !of(group).inSync().isEmpty();
    }

    /** The partitions that are not healthy, with those of system topics. */
    public Map<TopicPartition, GroupHealth> impaired() {
        Map<TopicPartition, GroupHealth> impaired = new LinkedHashMap<>();
        for (TopicRow topic : state.image().topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                GroupHealth health = of(MetadataImage.group(topic, p));
                if (health.condition() != GroupCondition.GROUP_CONDITION_HEALTHY
                        && !health.replicas().isEmpty()) {
                    impaired.put(MetadataImage.topicPartition(topic, p), health);
                }
            }
        }
        return impaired;
    }

    /** The health of a partition or of the metadata group. A partition that does not exist has no replicas. */
    public GroupHealth of(GroupId group) {
        Map<Integer, ReplicaState> replicas = new LinkedHashMap<>();
        if (!group.isPartition()) {
            Set<Integer> voters = applyMembers(group, metadataVoters.get(), replicas);
            return new GroupHealth(replicas, voters, voters.size());
        }
        MetadataImage image = state.image();
        TopicRow topic = image.topicIncludingDeleted(group.topicId());
        PartitionAssignment partition = image.partition(group);
        if (topic == null || partition == null) {
            return new GroupHealth(replicas, Set.of(), 0);
        }
        partition.getReplicaNodesList().forEach(node -> replicas.put(node, reportedState(group, node)));
        partition.getLeavingNodesList().forEach(node -> replicas.put(node, reportedState(group, node)));
        PartitionReplica local = state.replica(group);
        ReplicaState own = replicas.get(state.nodeId());
        List<Peer> members = local != null && (own == REPLICA_STATE_IN_SYNC || own == REPLICA_STATE_LEADERLESS)
                ? local.group().members()
                : List.of();
        Set<Integer> voters = members.stream().anyMatch(member -> member.nodeId() == state.nodeId())
                ? applyMembers(group, members, replicas)
                : applyPlacement(partition, replicas);
        return new GroupHealth(
                replicas, voters, Math.min(topic.getReplicas(), image.nodes().size()));
    }

    ReplicaState reportedState(GroupId group, int node) {
        ReplicaState whole = ofNode(node);
        Heard heard = reports.get(node);
        if (heard == null || whole != REPLICA_STATE_IN_SYNC) {
            return whole;
        }
        // A node normally learns of a new topic at once, and has nothing to copy.
        boolean missesTopic =
                group.topicId() >= heard.report.getNextTopicId() && heard.replicas.containsKey(GroupId.METADATA);
        return heard.replicas.getOrDefault(group, missesTopic ? REPLICA_STATE_BEHIND : REPLICA_STATE_IN_SYNC);
    }

    /** Corrects the reported states by the members that this node's replica knows, which are more recent. Returns the voters. */
    private Set<Integer> applyMembers(GroupId group, List<Peer> members, Map<Integer, ReplicaState> replicas) {
        Set<Integer> voters = new HashSet<>();
        Set<Integer> withData = new HashSet<>();
        for (Peer member : members) {
            voters.add(member.nodeId());
            replicas.computeIfAbsent(member.nodeId(), node -> reportedState(group, node));
            Heard heard = reports.get(member.nodeId());
            if (heard == null || heard.incarnation.equals(member.incarnation())) {
                withData.add(member.nodeId());
            }
        }
        replicas.replaceAll((node, reported) -> {
            if (reported == REPLICA_STATE_DOWN) {
                return reported;
            }
            if (!withData.contains(node)) {
                return voters.contains(node) ? REPLICA_STATE_EMPTY : REPLICA_STATE_JOINING;
            }
            return reported == REPLICA_STATE_JOINING || reported == REPLICA_STATE_EMPTY
                    ? REPLICA_STATE_BEHIND
                    : reported;
        });
        return voters;
    }

    /** Like {@link #applyMembers}, for a node that knows only the placement. */
    private Set<Integer> applyPlacement(PartitionAssignment partition, Map<Integer, ReplicaState> replicas) {
        Set<Integer> voters = new HashSet<>(replicas.keySet());
        for (int node : partition.getArrivingNodesList()) {
            long known = report(node).getMetadataVersion();
            if (replicas.get(node) != REPLICA_STATE_IN_SYNC || known < partition.getUnconfirmedChange()) {
                voters.remove(node);
                replicas.replace(node, REPLICA_STATE_IN_SYNC, REPLICA_STATE_JOINING);
            }
        }
        voters.removeIf(node -> replicas.get(node) == REPLICA_STATE_JOINING
                && partition.getLeavingNodesList().contains(node));
        voters.forEach(node -> replicas.replace(node, REPLICA_STATE_JOINING, REPLICA_STATE_BEHIND));
        return voters;
    }
}
