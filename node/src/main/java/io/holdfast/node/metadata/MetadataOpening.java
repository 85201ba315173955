package io.holdfast.node.metadata;

import com.google.common.base.Throwables;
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

/** Opens the replica of the metadata group: as a founder, as an existing member, or as a node that waits to become a member. */
public final class MetadataOpening {
    private final GroupHost groups;
    private final NodeIdentity identity;
    private final ClusterFormation.Outcome formation;

    public MetadataOpening(GroupHost groups, NodeIdentity identity, ClusterFormation.Outcome formation) {
        this.groups = groups;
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
        } else if (row.getOpened() && !groups.exists(GroupId.METADATA)) {
            throw new IOException(
                    "empty the data directory and start again: the Raft log and votes of the metadata group are"
                            + " missing. The node will join with a new incarnation");
        }
        List<Peer> members =
                row.getPeersList().stream().map(MetadataImage::peer).toList();
        MetadataReplica replica;
        try {
            replica = MetadataReplica.open(
                    groups,
                    MetadataImage.peer(identity.self()),
                    members,
                    tables,
                    source,
                    listener,
                    installer,
                    requests,
                    onChange);
        } catch (IOException e) {
            throw withAdvice(e);
        }
        if (!row.getOpened()) {
            identity.storeReplica(
                    GroupId.METADATA, row.toBuilder().setOpened(true).build());
        }
        return replica;
    }

    /** The Raft log and votes belong to the group that has lost its majority. */
    private void discardLog(StateTables tables, List<Peer> peers) throws IOException {
        if (formation.founder()) {
            EntryId recovered = StoredMetadata.read(tables, null).last();
            groups.adopt(GroupId.METADATA, new ClosedState(recovered.term(), recovered, peers));
        } else {
            groups.closed(GroupId.METADATA, ClosedState.neverOpened(peers)).delete();
        }
    }

    private static IOException withAdvice(IOException failure) {
        if (Throwables.getCausalChain(failure).stream().noneMatch(DamagedLogException.class::isInstance)) {
            return failure;
        }
        return new IOException(
                "the Raft log of the metadata group is damaged, so this node may have forgotten entries. Start it with"
                        + " an empty data directory, so that it gets new copies: " + failure.getMessage(),
                failure);
    }
}
