package io.holdfast.node.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.StoredMetadata;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.NodesSection;
import io.holdfast.internal.v1.RemovedNodeRow;
import io.holdfast.internal.v1.ReplicaRow;
import io.holdfast.node.config.ConfigException;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Table;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The persistent identity of a node: its id and incarnation, its cluster, and its replicas. Stored in the state tables. Any thread. */
public final class NodeIdentity {
    private static final byte[] SELF = "self".getBytes(UTF_8);
    private static final byte[] FORMATION = "formation".getBytes(UTF_8);
    private static final byte[] SCRUBBED = "scrubbed".getBytes(UTF_8);
    private static final byte[] RECOVERED = "recovered".getBytes(UTF_8);
    private static final byte[] REMOVED = "removed".getBytes(UTF_8);
    private static final int INCARNATION_BYTES = 6;

    private final StateTables tables;
    private final NodeRow self;
    private volatile String clusterId = "";
    private volatile Set<String> removedPeers = Set.of();

    private NodeIdentity(StateTables tables, NodeRow self) {
        this.tables = tables;
        this.self = self;
    }

    /** Loads the identity, or creates one for an empty directory. The addresses always come from the configuration. */
    public static NodeIdentity open(StateTables tables, NodeRow configured) throws IOException {
        byte[] stored = tables.get(Table.NODE, SELF);
        String incarnation;
        if (stored == null) {
            byte[] random = new byte[INCARNATION_BYTES];
            new SecureRandom().nextBytes(random);
            incarnation = HexFormat.of().formatHex(random);
        } else {
            NodeRow before = NodeRow.parseFrom(stored);
            if (before.getNodeId() != configured.getNodeId()) {
                throw new ConfigException("the data directory belongs to node " + before.getNodeId()
                        + ", but node.id says " + configured.getNodeId() + ": correct node.id or node.data-dir");
            }
            incarnation = before.getIncarnation();
        }
        NodeRow self = configured.toBuilder().setIncarnation(incarnation).build();
        tables.write(new Update().put(Table.NODE, SELF, self.toByteArray()));
        return load(tables, self);
    }

    /** The identity as of the node's last start; null if it has none. Writes nothing. */
    public static @Nullable NodeIdentity read(StateTables tables) throws IOException {
        byte[] stored = tables.get(Table.NODE, SELF);
        return stored == null ? null : load(tables, NodeRow.parseFrom(stored));
    }

    private static NodeIdentity load(StateTables tables, NodeRow self) throws IOException {
        NodeIdentity identity = new NodeIdentity(tables, self);
        Formation formation = identity.formation();
        identity.clusterId = formation == null ? "" : formation.getClusterId();
        byte[] removed = tables.get(Table.NODE, REMOVED);
        if (removed != null) {
            identity.removedPeers = names(NodesSection.parseFrom(removed).getRemovedList());
        }
        return identity;
    }

    public NodeRow self() {
        return self;
    }

    /** Empty until the node has joined or formed a cluster. */
    public String clusterId() {
        return clusterId;
    }

    public @Nullable Formation formation() throws IOException {
        byte[] stored = tables.get(Table.NODE, FORMATION);
        return stored == null ? null : Formation.parseFrom(stored);
    }

    void storeFormation(Formation formation) throws IOException {
        tables.write(new Update().put(Table.NODE, FORMATION, formation.toByteArray()));
        clusterId = formation.getClusterId();
    }

    /**
     * Moves a stopped node to a recovered cluster, in one write. The next start discards the Raft log of the metadata group.
     *
     * @param checkpoint the recovered metadata; null if the node shall copy them from another node
     */
    public void storeRecovery(Formation formation, @Nullable MetadataImageRow checkpoint) throws IOException {
        tables.write(StoredMetadata.replaceWith(checkpoint)
                .delete(Table.REPLICAS, GroupId.METADATA.bytes())
                .put(Table.NODE, FORMATION, formation.toByteArray())
                .put(Table.NODE, RECOVERED, new byte[0]));
        clusterId = formation.getClusterId();
    }

    /** Whether the node has not compared its replicas with the metadata since these were recovered. */
    public boolean isRecovering() throws IOException {
        return tables.get(Table.NODE, RECOVERED) != null;
    }

    public void storeEndOfRecovery() throws IOException {
        tables.write(new Update().delete(Table.NODE, RECOVERED));
    }

    /** Records that the cluster has been told to change its engine. */
    public void storeChangeOfEngine() throws IOException {
        Formation formation = formation();
        if (formation != null && !formation.getHasChangedEngine()) {
            storeFormation(formation.toBuilder().setHasChangedEngine(true).build());
        }
    }

    /** Whether the Raft peer of this name was removed from the cluster. */
    public boolean isRemoved(String peer) {
        return removedPeers.contains(peer);
    }

    /** Stores the removed nodes, unless all are known. After a start, replicas open before the metadata are current. */
    public synchronized void storeRemoved(List<RemovedNodeRow> removed) throws IOException {
        Set<String> names = names(removed);
        if (!removedPeers.containsAll(names)) {
            NodesSection row = NodesSection.newBuilder().addAllRemoved(removed).build();
            tables.write(new Update().put(Table.NODE, REMOVED, row.toByteArray()));
            removedPeers = names;
        }
    }

    private static Set<String> names(List<RemovedNodeRow> removed) {
        return Peer.names(removed.stream()
                .map(node -> new Peer(node.getNodeId(), node.getIncarnation(), ""))
                .toList());
    }

    /** When the node last finished comparing all its data with the checksums; 0 if never. */
    public long scrubbedMs() throws IOException {
        byte[] stored = tables.get(Table.NODE, SCRUBBED);
        return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    }

    public void storeScrubbed(long atMs) throws IOException {
        byte[] row = ByteBuffer.allocate(Long.BYTES).putLong(atMs).array();
        tables.write(new Update().put(Table.NODE, SCRUBBED, row));
    }

    @Nullable
    public ReplicaRow replica(GroupId group) throws IOException {
        byte[] stored = tables.get(Table.REPLICAS, group.bytes());
        return stored == null ? null : ReplicaRow.parseFrom(stored);
    }

    /** Groups of which this node has a replica, or was about to create one. */
    public Map<GroupId, ReplicaRow> replicas() throws IOException {
        Map<GroupId, ReplicaRow> replicas = new HashMap<>();
        List<InvalidProtocolBufferException> damaged = new ArrayList<>();
        tables.scan(Table.REPLICAS, new byte[0], (key, value) -> {
            try {
                replicas.put(GroupId.of(key), ReplicaRow.parseFrom(value));
            } catch (InvalidProtocolBufferException e) {
                damaged.add(e);
            }
        });
        if (!damaged.isEmpty()) {
            throw new IOException("cannot read the row of a replica", damaged.get(0));
        }
        return replicas;
    }

    /** The row of a replica that was never opened, with the members to open it with. */
    public static ReplicaRow unopenedReplica(List<Peer> members) {
        return ReplicaRow.newBuilder()
                .addAllPeers(members.stream().map(MetadataImage::row).toList())
                .build();
    }

    public void storeReplica(GroupId group, ReplicaRow row) throws IOException {
        tables.write(new Update().put(Table.REPLICAS, group.bytes(), row.toByteArray()));
    }

    public void deleteReplica(GroupId group) throws IOException {
        tables.write(new Update().delete(Table.REPLICAS, group.bytes()));
    }
}
