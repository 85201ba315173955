package io.holdfast.consensus.metadata;

import com.google.common.collect.ImmutableClassToInstanceMap;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.DrainingGroupRow;
import io.holdfast.internal.v1.Founder;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.NodeStateRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.NodeState;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All metadata as of one Raft index, in {@link MetadataSection}s. Immutable, so any thread can read it without locks. */
public final class MetadataImage {
    public static final MetadataImage EMPTY = new MetadataImage(0, sections(MetadataSections.Registration::empty));

    private final long version;
    private final ImmutableClassToInstanceMap<MetadataSection> sections;

    private MetadataImage(long version, ImmutableClassToInstanceMap<MetadataSection> sections) {
        this.version = version;
        this.sections = sections;
    }

    static MetadataImage of(MetadataImageRow snapshot) {
        return new MetadataImage(
                snapshot.getVersion(),
                sections(registration -> registration.load().apply(snapshot)));
    }

    private static ImmutableClassToInstanceMap<MetadataSection> sections(
            Function<MetadataSections.Registration<?>, MetadataSection> of) {
        Map<Class<? extends MetadataSection>, MetadataSection> sections = new HashMap<>();
        MetadataSections.ALL.forEach(registration -> sections.put(registration.type(), of.apply(registration)));
        return ImmutableClassToInstanceMap.copyOf(sections);
    }

    MetadataImageRow toRow(long appliedIndex, long appliedTerm, long nowMs) {
        MetadataImageRow.Builder row = MetadataImageRow.newBuilder()
                .setAppliedIndex(appliedIndex)
                .setAppliedTerm(appliedTerm)
                .setNowMs(nowMs)
                .setVersion(version);
        sections.values().forEach(section -> section.store(row));
        return row.build();
    }

    /** A new image in which these sections are replaced. */
    public MetadataImage with(long newVersion, MetadataSection... changed) {
        Map<Class<? extends MetadataSection>, MetadataSection> all = new HashMap<>(sections);
        for (MetadataSection section : changed) {
            all.put(section.getClass(), section);
        }
        return new MetadataImage(newVersion, ImmutableClassToInstanceMap.copyOf(all));
    }

    /** See {@link MetadataSection#formedAt}. */
    MetadataImage formedAt(long formedMs) {
        return with(
                version,
                sections.values().stream()
                        .map(section -> section.formedAt(formedMs))
                        .toArray(MetadataSection[]::new));
    }

    /** Raft index of the last command that changed the image. */
    public long version() {
        return version;
    }

    /** True only if nothing but declarations and the reports of mirrors differ. It compares no rows, so it can be false for equal copies. */
    public boolean placesReplicasLike(MetadataImage other) {
        return MetadataSections.ALL.stream()
                .allMatch(one -> one.type() == Namespaces.class
                        || one.type() == RemovedRoutes.class
                        || one.type() == MirrorReports.class
                        || section(one.type()) == other.section(one.type()));
    }

    /** It compares no rows, so it can be false for equal copies. */
    public boolean hasTopicsAndUsersOf(MetadataImage other) {
        return Stream.of(Topics.class, Users.class).allMatch(type -> sections.get(type) == other.sections.get(type));
    }

    /** @throws IllegalArgumentException if {@link MetadataSections} does not list the section */
    <S extends MetadataSection> S section(Class<S> type) {
        S section = sections.getInstance(type);
        if (section == null) {
            throw new IllegalArgumentException(type + " is not registered");
        }
        return section;
    }

    public ClusterNodes clusterNodes() {
        return section(ClusterNodes.class);
    }

    /** Whether nodes may write what this {@link FeatureLevel} has added. */
    public boolean supports(int featureLevel) {
        return clusterNodes().featureLevel() >= featureLevel;
    }

    /** The queue groups. */
    public QueueGroups groups() {
        return section(QueueGroups.class);
    }

    public MirrorReports mirrorReports() {
        return section(MirrorReports.class);
    }

    public Tier tier() {
        return section(Tier.class);
    }

    public BackupHolds holds() {
        return section(BackupHolds.class);
    }

    public DrainingGroups draining() {
        return section(DrainingGroups.class);
    }

    public RemovedRoutes removedRoutes() {
        return section(RemovedRoutes.class);
    }

    /** Changes when a route is removed that waiting records may need. */
    public long routesVersion() {
        return removedRoutes().version();
    }

    /** The queue groups that need the records of a partition: those of its topic, and deleted ones that still drain it. */
    public List<GroupRow> groupsUsing(GroupId partition) {
        TopicRow topic = topicIncludingDeleted(partition.topicId());
        List<GroupRow> using = new ArrayList<>(topic == null ? List.of() : groups().of(topic.getName()));
        for (DrainingGroupRow row : draining().ofTopic(partition.topicId())) {
            if (row.getPartitionsList().contains(partition.partition())) {
                using.add(row.getGroup());
            }
        }
        return using;
    }

    /** The declaration of the queue that a group belongs to, also while it drains; null if there is none. */
    public @Nullable QueueDeclaration declarationOf(GroupRow group) {
        DrainingGroupRow deleted = draining().get(group.getGroupId());
        if (deleted != null) {
            return deleted.hasQueue() ? deleted.getQueue() : null;
        }
        DeclaredQueue queue = namespaces().queueOf(group);
        return queue == null ? null : queue.getDeclaration();
    }

    /** The snapshots of queue groups. */
    public GroupSnapshots snapshots() {
        return section(GroupSnapshots.class);
    }

    /** The users and their permissions. */
    public Users users() {
        return section(Users.class);
    }

    /** The exchanges, declared queues and bindings. */
    public Namespaces namespaces() {
        return section(Namespaces.class);
    }

    /** The number of exchanges, queues and bindings, with the removed ones that the relay needs. */
    public long declarations() {
        long rows = removedRoutes().all().size();
        for (Namespace one : namespaces().all().values()) {
            rows += (long) one.exchanges().size()
                    + one.queues().size()
                    + one.bindings().size();
        }
        return rows;
    }

    /** The size of their rows. */
    public long declarationBytes() {
        long bytes = removedRoutes().bytes();
        for (Namespace one : namespaces().all().values()) {
            bytes += one.bytes();
        }
        return bytes;
    }

    public Engines engines() {
        return section(Engines.class);
    }

    public Recoveries recoveries() {
        return section(Recoveries.class);
    }

    public ClusterEvents events() {
        return section(ClusterEvents.class);
    }

    /** The nodes of the cluster, by id. */
    public NavigableMap<Integer, NodeRow> nodes() {
        return clusterNodes().rows();
    }

    /** The topics by name, without the deleted ones. */
    public NavigableMap<String, TopicRow> topics() {
        return section(Topics.class).undeleted();
    }

    /** All topics that have replicas. A deleted topic can stay for a while, under a {@linkplain Topics#isDraining reserved name}. */
    public NavigableMap<String, TopicRow> topicsIncludingDeleted() {
        return section(Topics.class).byName();
    }

    /** A deleted topic has lost its name. Only its reserved name finds it, so that an operator can inspect it and remove it. */
    public @Nullable TopicRow topic(String name) {
        return topicsIncludingDeleted().get(name);
    }

    /** Null if there is no such topic, or it was deleted. */
    public @Nullable TopicRow topic(long topicId) {
        TopicRow topic = topicIncludingDeleted(topicId);
        return topic == null || Topics.isDraining(topic.getName()) ? null : topic;
    }

    /** For the work that goes on while a deleted topic stays: its replicas, dead letters, relay and backups. */
    public @Nullable TopicRow topicIncludingDeleted(long topicId) {
        return section(Topics.class).byId().get(topicId);
    }

    /** Where the replicas are, also those of a deleted topic that stays. Null if there is no such partition. */
    public @Nullable PartitionAssignment partition(long topicId, int partition) {
        TopicRow topic = topicIncludingDeleted(topicId);
        return topic == null || partition < 0 || partition >= topic.getAssignmentsCount()
                ? null
                : topic.getAssignments(partition);
    }

    public @Nullable PartitionAssignment partition(GroupId group) {
        return partition(group.topicId(), group.partition());
    }

    /** The same object while the topics do not change. Below feature level 2, no subject has a home. */
    public SubjectHomes homes() {
        return supports(FeatureLevel.SECOND) ? section(Topics.class).homes() : SubjectHomes.NONE;
    }

    /** The id of the next topic. If a lower id is not in the image, its topic was deleted. */
    public long nextTopicId() {
        return section(Topics.class).nextId();
    }

    public boolean hasDiscardedSchemas() {
        return section(Topics.class).hasDiscardedSchemas();
    }

    /** The address at which other nodes reach a node; empty if the node does not exist. */
    public String nodeAddress(int nodeId) {
        NodeRow node = nodes().get(nodeId);
        return node == null ? "" : node.getNodeAddress();
    }

    public String apiAddress(int nodeId) {
        NodeRow node = nodes().get(nodeId);
        return node == null ? "" : node.getApiAddress();
    }

    /** The intended members of a partition's group, without nodes that are not registered. */
    public List<Peer> peers(TopicRow topic, int partition) {
        List<Peer> peers = new ArrayList<>();
        for (int nodeId : topic.getAssignments(partition).getReplicaNodesList()) {
            NodeRow node = nodes().get(nodeId);
            if (node != null) {
                peers.add(peer(node));
            }
        }
        return peers;
    }

    /** The image as it would be if an operator set this state. Used to plan changes. */
    public MetadataImage withNodeState(int nodeId, NodeState state) {
        return with(
                version,
                clusterNodes()
                        .with(NodeStateRow.newBuilder()
                                .setNodeId(nodeId)
                                .setState(state)
                                .build()));
    }

    /** Whether a node has, or may still have, a replica of any partition. */
    public boolean isUsed(int nodeId) {
        return topicsIncludingDeleted().values().stream()
                .flatMap(topic -> topic.getAssignmentsList().stream())
                .anyMatch(assignment -> isUsed(assignment, nodeId));
    }

    private static boolean isUsed(PartitionAssignment assignment, int nodeId) {
        return assignment.getReplicaNodesList().contains(nodeId)
                || assignment.getLeavingNodesList().contains(nodeId);
    }

    /** Whether a node is an intended member of a partition's group, or was one and the group has not confirmed its removal. */
    public boolean needs(GroupId group, int nodeId) {
        PartitionAssignment assignment = partition(group);
        return assignment != null && isUsed(assignment, nodeId);
    }

    /**
     * The peers with which a node opens its replica of a partition for the first time. A founder opens it with all founders. A node that
     * joins later opens it with the other members, without itself.
     */
    public List<Peer> openingPeers(TopicRow topic, int partition, Peer self) {
        PartitionAssignment assignment = topic.getAssignments(partition);
        List<Peer> founders = new ArrayList<>();
        boolean founds = false;
        boolean allKnown = true;
        for (Founder founder : assignment.getFoundersList()) {
            NodeRow node = nodes().get(founder.getNodeId());
            allKnown &= node != null;
            String address = node == null ? "" : node.getRaftAddress();
            Peer peer = new Peer(founder.getNodeId(), founder.getIncarnation(), address);
            founders.add(peer);
            founds |= peer.name().equals(self.name()) && !founder.getLeft();
        }
        // With only some of the founders, the replica could count a majority of them as a majority of the group.
        if (founds && allKnown) {
            return founders;
        }
        List<Peer> others = new ArrayList<>(peers(topic, partition));
        for (int leaving : assignment.getLeavingNodesList()) {
            NodeRow node = nodes().get(leaving);
            if (node != null) {
                others.add(peer(node));
            }
        }
        others.removeIf(peer -> peer.nodeId() == self.nodeId());
        return others;
    }

    public static Peer peer(NodeRow node) {
        return new Peer(node.getNodeId(), node.getIncarnation(), node.getRaftAddress());
    }

    /** A row with only the fields that Raft needs. */
    public static NodeRow row(Peer peer) {
        return NodeRow.newBuilder()
                .setNodeId(peer.nodeId())
                .setIncarnation(peer.incarnation())
                .setRaftAddress(peer.address())
                .build();
    }

    public static GroupId group(TopicRow topic, int partition) {
        return GroupId.ofPartition(topic.getTopicId(), partition);
    }

    /** A partition as the API names it. */
    public static TopicPartition topicPartition(TopicRow topic, int partition) {
        return TopicPartition.newBuilder()
                .setTopic(topic.getName())
                .setTopicId(topic.getTopicId())
                .setPartition(partition)
                .build();
    }

    /** Whether a topic has no setting but its partitioner, and therefore no limit. */
    public static boolean isPlain(TopicRow topic) {
        return topic.getConfig().toBuilder().clearPartitioner().build().getSerializedSize() == 0;
    }
}
