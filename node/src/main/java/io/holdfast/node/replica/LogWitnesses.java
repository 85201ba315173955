package io.holdfast.node.replica;

import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.SurvivingReplica;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ReplicaRow;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the node's other files say about the Raft log of a replica: that it exists, and that it reaches an entry which the replica has
 * applied. A log that contradicts them is damaged, even if it looks whole. Any thread.
 */
public final class LogWitnesses {
    private final GroupHosts hosts;
    private final PartitionHost partitions;
    private final NodeIdentity identity;
    private final Map<GroupId, Applied> applied = new ConcurrentHashMap<>();

    private record Applied(EntryId entry, Path witness) {}

    LogWitnesses(GroupHosts hosts, PartitionHost partitions, NodeIdentity identity) {
        this.hosts = hosts;
        this.partitions = partitions;
        this.identity = identity;
    }

    /** Call it before a replica opens. */
    void appliedBeforeStart(Map<GroupId, EntryId> entries, Path witness) {
        entries.forEach((group, entry) -> applied.put(group, new Applied(entry, witness)));
    }

    /** The replica is deleted. A later one begins without entries. */
    void forget(GroupId group) {
        applied.remove(group);
    }

    /**
     * Checks the log of a closed replica. Blocks.
     *
     * @throws DamagedLogException if it has lost entries
     */
    void check(PartitionReplica replica) throws IOException {
        GroupId group = replica.group().group();
        ReplicaRow row = identity.replica(group);
        if (row == null || !row.getOpened()) {
            return;
        }
        // The shared engine applies an entry that other members have flushed, before it flushes the entry itself.
        Applied before = replica.hasSharedLog() ? null : applied.get(group);
        if (before == null && hosts.use(group, LocalReplicas.engineOf(replica)).exists(group)) {
            return;
        }
        EntryId end = new SurvivingReplica(partitions, replica).storedEnd(); // fails if the log is missing
        if (before != null) {
            boolean awaitsFirstCopy = end.equals(EntryId.NONE)
                    && row.getPeersList().stream()
                            .noneMatch(
                                    peer -> peer.getNodeId() == identity.self().getNodeId());
            if (end.compareTo(before.entry) < 0 && !awaitsFirstCopy) {
                throw new DamagedLogException("the Raft log has lost its last entries: it ends with entry "
                        + end.index() + ", but " + before.witness + " shows that entry " + before.entry.index()
                        + " was applied");
            }
            applied.remove(group);
        }
    }
}
