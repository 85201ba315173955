package io.holdfast.node.metadata;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.metadata.StoredMetadata;
import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.ReplicaRow;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Opens the replica of the metadata group: as a founder, as an existing member, or as a node that waits to become a member. A damaged
 * replica stays closed, for {@link MetadataRepair}.
 */
public final class MetadataOpening {
    private final GroupHost groups;
    private final MetadataFolder folder;
    private final NodeIdentity identity;
    private final ClusterFormation.Outcome formation;

    public MetadataOpening(
            GroupHost groups, MetadataFolder folder, NodeIdentity identity, ClusterFormation.Outcome formation) {
        this.groups = groups;
        this.folder = folder;
        this.identity = identity;
        this.formation = formation;
    }

    public MetadataReplica open(
            StateTables tables,
            CheckpointSource source,
            GroupListener listener,
            Executor installer,
            Executor requests,
            Consumer<MetadataImage> onChange)
            throws IOException {
        ReplicaRow row = identity.replica(GroupId.METADATA);
        if (row == null) {
            List<Peer> peers = new ArrayList<>(
                    formation.peers().stream().map(MetadataImage::peer).toList());
            if (!formation.founder()) {
                peers.removeIf(peer -> peer.nodeId() == identity.self().getNodeId());
            }
            if (identity.isRecovering()) {
                discardLog(tables, peers);
            }
            row = NodeIdentity.unopenedReplica(peers);
            identity.storeReplica(GroupId.METADATA, row);
        }
        List<Peer> members =
                row.getPeersList().stream().map(MetadataImage::peer).toList();
        MetadataReplica replica = MetadataReplica.create(
                groups,
                MetadataImage.peer(identity.self()),
                members,
                tables,
                source,
                listener,
                installer,
                requests,
                onChange);
        if (row.getOpened() && !groups.exists(GroupId.METADATA)) {
            replica.stopFor(new DamagedLogException(folder.path().resolve("current/raft-meta") + " is missing"));
        } else {
            replica.open();
        }
        if (!row.getOpened()) {
            identity.storeReplica(
                    GroupId.METADATA, row.toBuilder().setOpened(true).build());
        }
        return replica;
    }

    /** The Raft log and votes belong to the group that has lost its majority. */
    private void discardLog(StateTables tables, List<Peer> peers) throws IOException {
        folder.setAside();
        if (formation.founder()) {
            EntryId recovered = StoredMetadata.read(tables, null).last();
            groups.adopt(GroupId.METADATA, new ClosedState(recovered.term(), recovered, peers));
        }
    }

    /**
     * Gives a damaged replica an empty log after its checkpoint, and a vote for itself in this term. After a crash, the replica is either
     * damaged again or no voter.
     *
     * @param voters without this node
     */
    void replaceLog(long term, List<Peer> voters) throws IOException {
        identity.storeReplica(
                GroupId.METADATA,
                NodeIdentity.unopenedReplica(voters).toBuilder().setOpened(true).build());
        folder.setAside();
        groups.adopt(GroupId.METADATA, new ClosedState(term, EntryId.NONE, voters));
    }
}
