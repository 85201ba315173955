package io.holdfast.node.metadata;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.ClusterNodes;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.QueueGroups;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.partition.NewRecords;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The current knowledge of this node: the metadata, the leaders of partitions, and its own replicas. In memory only. Any thread may read
 * it. The metadata's apply thread, Raft's notifications and the reconciler change it. Each change increases the version and notifies the
 * watchers.
 */
public final class ClusterState {
    /** Normally, a node learns of a new topic within this time. */
    private static final Duration NEWS_AFTER = Duration.ofMillis(50);

    private static final Duration LOADED_AFTER = Duration.ofMillis(200);

    private final String clusterId;
    private final String publicClusterId;
    private final int nodeId;
    private final PartitionEngine formedWith;
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private final Map<GroupId, Integer> leaders = new ConcurrentHashMap<>();
    private final Map<GroupId, PartitionReplica> replicas = new ConcurrentHashMap<>();
    /** The replicas that are open. */
    private final Set<PartitionReplica> open = ConcurrentHashMap.newKeySet();
    /** Those of them that run on Ratis. A replica changes its engine only while it is closed. */
    private final Set<PartitionReplica> openOnRatis = ConcurrentHashMap.newKeySet();

    private final Set<Integer> down = ConcurrentHashMap.newKeySet();
    private final Set<GroupId> replaying = ConcurrentHashMap.newKeySet();
    private final DamagedReplicas damaged;
    private final NodeProcesses processes;
    private final ClusterHealth health = new ClusterHealth(this);
    private final ClusterDisks disks = new ClusterDisks(this, this::changed);
    private final ClusterSpace space = new ClusterSpace();
    private final MetadataLeases leases = new MetadataLeases(System::nanoTime);
    private final Map<Integer, Map<String, String>> gatewayAddresses = new ConcurrentHashMap<>();

    private volatile boolean isLoading;
    private volatile NewRecords.@Nullable Watcher recordsWatcher;

    private final AtomicLong version = new AtomicLong(1);
    private final CopyOnWriteArrayList<Runnable> watchers = new CopyOnWriteArrayList<>();

    /** The state of a node whose cluster was formed with Ratis. */
    public ClusterState(String clusterId, int nodeId) {
        this(clusterId, nodeId, PartitionEngine.PARTITION_ENGINE_RATIS);
    }

    public ClusterState(String clusterId, int nodeId, PartitionEngine formedWith) {
        this.formedWith = formedWith;
        this.clusterId = clusterId;
        this.publicClusterId = ClusterIds.original(clusterId);
        this.nodeId = nodeId;
        this.processes = new NodeProcesses(nodeId, WallClock.millis(), this::changed);
        this.damaged = new DamagedReplicas(nodeId, group -> {
            PartitionReplica replica = replicas.get(group);
            return replica == null || replica.damage() != null;
        });
    }

    /** The id that nodes compare with each other. */
    public String clusterId() {
        return clusterId;
    }

    /** The id that clients see. It stays when the metadata are recovered, so their tokens, ids of topics and backups stay valid. */
    public String publicClusterId() {
        return publicClusterId;
    }

    public int nodeId() {
        return nodeId;
    }

    /** The engine of the partitions for which the metadata name none. */
    public PartitionEngine formedWith() {
        return formedWith;
    }

    /** The engine on which all partitions shall run. */
    public PartitionEngine targetEngine() {
        return image.engines().targetOr(formedWith);
    }

    public MetadataImage image() {
        return image;
    }

    /**
     * Whether the node has not had the current metadata since its start. Its image can then be that of its last checkpoint, and lack even
     * topics, groups and users that the node knew before.
     */
    public boolean isLoading() {
        return isLoading;
    }

    public void setLoading(boolean loading) {
        isLoading = loading;
        changed();
    }

    /**
     * To be called before the node reports that something does not exist, or is not allowed.
     *
     * @throws Refusal UNAVAILABLE while the node {@link #isLoading}
     */
    public void checkLoaded() {
        if (isLoading) {
            throw lacksMetadata(
                    "has started, and waits for a majority of the nodes to" + " confirm its metadata", LOADED_AFTER);
        }
    }

    /**
     * The refusal of a request that needs newer metadata than this node has.
     *
     * @param why a sentence about this node, without its subject
     */
    public Refusal lacksMetadata(String why, Duration retryAfter) {
        return MissingMajority.explain(
                this,
                GroupId.METADATA,
                Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again in a moment: node " + nodeId + " " + why,
                        retryAfter));
    }

    public long version() {
        return version.get();
    }

    /** Runs the watcher after each change, on the thread that made the change. The watcher must not block. */
    public void watch(Runnable watcher) {
        watchers.add(watcher);
    }

    public void unwatch(Runnable watcher) {
        watchers.remove(watcher);
    }

    /** Sets the watcher of the new records of all present and future replicas; null for none. */
    public synchronized void watchRecords(NewRecords.@Nullable Watcher watcher) {
        recordsWatcher = watcher;
        replicas.values().forEach(replica -> replica.newRecords().watch(watcher));
    }

    private void changed() {
        version.incrementAndGet();
        watchers.forEach(Runnable::run);
    }

    /** Replaces the image if this one is newer. */
    public void publish(MetadataImage newer) {
        synchronized (this) {
            if (newer.version() <= image.version()) {
                return;
            }
            image = newer;
        }
        changed();
    }

    /** Records the leader of a group, as Raft has reported it to this node. */
    public void leaderIs(GroupId group, int leaderNode) {
        Integer before = leaders.put(group, leaderNode);
        if (before == null || before != leaderNode) {
            changed();
        }
    }

    /** Records the leader of a group without a working replica on this node, as another node has reported it; 0 if that node does not know it. */
    public void leaderHinted(GroupId group, int leaderNode) {
        if (replicas.containsKey(group) && !disks.standsAsideHere(group)) {
            return;
        }
        if (leaderNode != 0) {
            leaderIs(group, leaderNode);
        } else if (leaders.remove(group) != null) {
            changed();
        }
    }

    public void addReplica(GroupId group, PartitionReplica replica) {
        replica.relay().setMetadata(this::image);
        synchronized (this) {
            replica.newRecords().watch(recordsWatcher);
            replicas.put(group, replica);
        }
        damaged.remove(group);
        changed();
    }

    public void removeReplica(GroupId group) {
        PartitionReplica removed = replicas.remove(group);
        if (removed != null) {
            closed(removed);
        }
        leaders.remove(group);
        damaged.remove(group);
        changed();
    }

    public ClusterHealth health() {
        return health;
    }

    public ClusterDisks disks() {
        return disks;
    }

    public ClusterSpace space() {
        return space;
    }

    /** If not, readers go to another node: the replica is damaged, or its disk is sick or full. */
    public boolean servesReads(PartitionReplica replica) {
        return replica.damage() == null
                && !disks.standsAsideHere(replica.group().group())
                && !replica.lacksRoom();
    }

    public DamagedReplicas damaged() {
        return damaged;
    }

    public Map<GroupId, PartitionReplica> replicas() {
        return replicas;
    }

    public void opened(PartitionReplica replica) {
        open.add(replica);
        if (!replica.hasSharedLog()) {
            openOnRatis.add(replica);
        }
    }

    public void closed(PartitionReplica replica) {
        open.remove(replica);
        openOnRatis.remove(replica);
    }

    /** The groups whose local replicas are about to apply entries again that they had applied before the start; a live set. */
    public Set<GroupId> replaying() {
        return replaying;
    }

    /** Number of open local replicas that run on Ratis. */
    public int openOnRatis() {
        return openOnRatis.size();
    }

    /** The open local replicas; a live view. It may or may not include a replica that is just being opened or closed. */
    public Set<PartitionReplica> openReplicas() {
        return open;
    }

    public @Nullable PartitionReplica replica(GroupId group) {
        return replicas.get(group);
    }

    /** @throws Refusal NOT_LEADER if this node has no replica */
    public PartitionReplica requireReplica(GroupId group) {
        PartitionReplica replica = replicas.get(group);
        if (replica == null) {
            throw Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, "");
        }
        return replica;
    }

    /** Whether this node's replica leads, or is hibernated and would lead. */
    public boolean leads(PartitionReplica replica) {
        return replica.group().isReadyLeader()
                || (replica.isHibernated() && leader(replica.group().group()) == nodeId);
    }

    /** Whether this node is in the rack. */
    public boolean isInRack(String rack) {
        return RackReplicas.isIn(this, nodeId(), rack);
    }

    /** See {@link RackReplicas#replicaIn}. */
    public int replicaInRack(GroupId group, String rack) {
        return RackReplicas.replicaIn(this, group, rack);
    }

    /** Whether this node has a rack, and its replica is a follower that may serve the readers there. */
    public boolean followsInSync(PartitionReplica replica) {
        return servesReads(replica)
                && RackReplicas.followsInSync(this, replica.group().group());
    }

    /** The known leader of a group, or else the node that should lead; 0 if there is none. */
    public int leader(GroupId group) {
        PartitionReplica local = disks.standsAsideHere(group) ? null : replicas.get(group);
        int known = local == null ? 0 : local.group().leaderNode();
        if (known == 0 && (local == null || local.isSettled())) {
            known = leaders.getOrDefault(group, 0);
        }
        return known != 0 && (local != null || mayStillLead(group, known)) && !disks.standsAside(known, group)
                ? known
                : placedLeader(group);
    }

    /** For a group without a replica on this node. Nothing tells this node when the leader that it knows has changed. */
    private boolean mayStillLead(GroupId group, int node) {
        return !isDown(node) && (!group.isPartition() || image.needs(group, node));
    }

    /** Like {@link #leader}, for clients, which expect the node to be available: 0 if it does not answer. */
    public int answeringLeader(GroupId group) {
        int leader = leader(group);
        return isDown(leader) ? 0 : leader;
    }

    /**
     * Like {@link #answeringLeader}, for clients that keep the answer until that node refuses them. This node names itself only if it does
     * lead: after a start, it is the first of the placement while another node still leads.
     */
    public int provenLeader(GroupId group) {
        int leader = answeringLeader(group);
        PartitionReplica local = replicas.get(group);
        return leader == nodeId && (local == null || !leads(local)) ? 0 : leader;
    }

    /** The first available node in the order of placement; 0 if the partition does not exist. */
    int placedLeader(GroupId group) {
        List<Integer> order = placement(group);
        PartitionReplica local = replicas.get(group);
        for (int node : order) {
            boolean cannot = node == nodeId && local != null && local.damage() != null;
            if (!cannot && !isDown(node) && !disks.standsAside(node, group)) {
                return node;
            }
        }
        // If the assigned nodes fail during a move, the group goes on with those that should leave.
        PartitionAssignment partition = image.partition(group);
        List<Integer> leaving = partition == null ? List.of() : partition.getLeavingNodesList();
        return leaving.stream().filter(node -> !isDown(node)).findFirst().orElse(order.isEmpty() ? 0 : order.get(0));
    }

    /** The nodes of a partition's replicas, with the preferred leader first. */
    public List<Integer> placement(GroupId group) {
        PartitionAssignment partition = image.partition(group);
        return partition == null ? List.of() : partition.getReplicaNodesList();
    }

    /** Whether a node does not answer. */
    public boolean isDown(int node) {
        return down.contains(node);
    }

    /** Whether a node is a bad place for new replicas, because it does not answer or has a sick disk. */
    public boolean isDownOrSick(int node) {
        return isDown(node) || disks.isSick(node);
    }

    /** Whether so many nodes do not answer that the others may have elected new leaders without this one. Lost nodes elect nobody. */
    public boolean isCutOff() {
        ClusterNodes cluster = image.clusterNodes();
        long nodes = cluster.rows().keySet().stream()
                .filter(node -> !isDown(node) || !cluster.isLost(node))
                .count();
        long answering = cluster.rows().keySet().stream()
                .filter(node -> node == nodeId || !isDown(node))
                .count();
        return 2 * answering <= nodes;
    }

    public MetadataLeases leases() {
        return leases;
    }

    public NodeProcesses processes() {
        return processes;
    }

    public void setDown(int node, boolean isDown) {
        if (isDown ? down.add(node) : down.remove(node)) {
            changed();
        }
    }

    /** Records what a node has announced. */
    public void setGatewayAddresses(int node, Map<String, String> byGateway) {
        gatewayAddresses.put(node, byGateway);
    }

    /** host:port by the name of the gateway. Empty until the node has answered this one, since they are not stored. */
    public Map<String, String> gatewayAddresses(int node) {
        return gatewayAddresses.getOrDefault(node, Map.of());
    }

    /** The address at which other nodes reach a node; empty if it is unknown. */
    public String nodeAddress(int node) {
        return image.nodeAddress(node);
    }

    /** The address at which clients reach a node; empty if it is unknown. */
    public String apiAddress(int node) {
        return image.apiAddress(node);
    }

    /** @throws Refusal if the topic does not exist */
    public TopicRow topic(String name) {
        TopicRow topic = image.topic(name);
        if (topic == null) {
            checkLoaded();
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, "create topic '" + name + "' first: it does not exist");
        }
        return topic;
    }

    /** @throws Refusal if the topic or partition does not exist */
    public GroupId group(String topic, int partition) {
        return group(topic(topic), partition);
    }

    /**
     * The partition of the topic with the given id. Without an id, of the topic that currently has the name.
     *
     * @throws Refusal if the topic or partition does not exist or was deleted
     */
    public GroupId group(TopicPartition partition) {
        return group(topic(partition.getTopic(), partition.getTopicId()), partition.getPartition());
    }

    /** @throws Refusal if the queue group or its topic was deleted */
    public GroupRow queueGroup(long groupId) {
        QueueGroups known = image.groups();
        GroupRow group = known.get(groupId);
        if (group != null) {
            return group;
        }
        if (groupId > 0 && groupId < known.nextId()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_GROUP_NOT_FOUND,
                    "start again with the group that currently has this name: the previous one or its topic was deleted");
        }
        throw lacksMetadata("does not know the group yet", NEWS_AFTER);
    }

    /**
     * The queue group with this id. The names are those for which the caller has permissions, so they must belong to the same group.
     *
     * @throws Refusal if the group has another name or topic, or was deleted
     */
    public GroupRow queueGroup(String topic, String name, long groupId) {
        GroupRow group = queueGroup(groupId);
        if (!group.getTopic().equals(topic) || !group.getName().equals(name)) {
            throw Refusal.invalid("remove the group id, or correct it: group " + Long.toUnsignedString(groupId)
                    + " is not '" + name + "' of topic '" + topic + "'");
        }
        return group;
    }

    /** @throws Refusal if the group's topic was deleted or has no such partition */
    public GroupId group(GroupRow group, int partition) {
        return group(topic(group), partition);
    }

    /** @throws Refusal if the group's topic was deleted */
    public TopicRow topic(GroupRow group) {
        return topic(group.getTopic(), group.getTopicId());
    }

    /**
     * The topic with this id. If the id is 0, the topic that currently has the name.
     *
     * @throws Refusal if the topic does not exist or was deleted
     */
    public TopicRow topic(String name, long topicId) {
        if (topicId == 0) {
            return topic(name);
        }
        MetadataImage known = image;
        TopicRow topic = known.topicIncludingDeleted(topicId);
        if (topic != null && topic.getName().equals(name)) {
            return topic;
        }
        if (topic != null && !TopicRole.DELETED.isOf(topic)) {
            throw Refusal.invalid("remove the topic id, or correct it: topic " + Long.toUnsignedString(topicId)
                    + " is not '" + name + "'");
        }
        if (Long.compareUnsigned(topicId, known.nextTopicId()) >= 0) {
            throw lacksMetadata(
                    "does not know topic '" + name + "' with id " + Long.toUnsignedString(topicId) + " yet",
                    NEWS_AFTER);
        }
        throw deleted(name, topicId);
    }

    /** @throws Refusal if the group's topic was deleted, even if another one has its name now */
    public void checkNotDeleted(GroupId group) {
        if (isDeleted(group)) {
            throw deleted("the one with id " + group.topicId());
        }
    }

    /** Whether the topic of a partition was deleted. False if this node has not heard of the topic yet. */
    public boolean isDeleted(GroupId group) {
        TopicRow topic = image.topicIncludingDeleted(group.topicId());
        return topic == null ? isRemoved(group) : TopicRole.DELETED.isOf(topic);
    }

    /** Like {@link #isDeleted}, but false while the partition stays for its dead letters or for bound queues. */
    public boolean isRemoved(GroupId group) {
        MetadataImage known = image;
        return group.topicId() > 0
                && group.topicId() < known.nextTopicId()
                && known.topicIncludingDeleted(group.topicId()) == null;
    }

    /** The refusal of a request for a topic that was deleted. */
    public static Refusal deleted(String name, long topicId) {
        return deleted("'" + name + "' with id " + topicId);
    }

    private static Refusal deleted(String which) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_TOPIC_DELETED,
                "start again with the topic that now has this name, if there is one: the topic was deleted (" + which
                        + ")");
    }

    /** @throws Refusal if the topic has no such partition */
    public GroupId group(TopicRow row, int partition) {
        if (partition < 0 || partition >= row.getAssignmentsCount()) {
            checkLoaded();
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_PARTITION_NOT_FOUND,
                    "choose a partition from 0 to " + (row.getAssignmentsCount() - 1) + ": topic '" + row.getName()
                            + "' has no " + Integer.toUnsignedString(partition));
        }
        return MetadataImage.group(row, partition);
    }
}
