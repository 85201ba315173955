package io.holdfast.node.replica;

import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_RATIS;
import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_SHARED;

import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.ReplicaRow;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The engines of a node, and the partitions that use each. Ratis always runs, because it has the metadata group. The shared engine runs only
 * while it has replicas or is the cluster's target. Any thread. Nothing here is stored: the rows of the replicas name their engines.
 */
public final class GroupHosts {
    private final GroupHost ratis;
    private final OnDemand sharedEngine;
    private final PartitionEngine formedWith;
    // A replica is in both sets while it moves.
    private final Set<GroupId> onRatis = ConcurrentHashMap.newKeySet();
    private final Set<GroupId> onShared = ConcurrentHashMap.newKeySet();
    /** Null while it does not run. Changed under this object's lock. */
    private volatile @Nullable GroupHost shared;
    /** Whether the shared engine's files may be deleted in part. Under this object's lock. */
    private boolean isRemovalUnfinished;

    /** An engine that runs only while it is needed. */
    public interface OnDemand {
        GroupHost start() throws IOException;

        /** Stops the engine if it runs, and deletes its files. */
        void remove() throws IOException;
    }

    /**
     * Starts the shared engine if the node needs it. Otherwise deletes what a crash has left of it.
     *
     * @param rows of all replicas that the node had before
     * @param hasChangedEngine whether the cluster has ever been told to change its engine
     */
    public GroupHosts(
            GroupHost ratis,
            OnDemand sharedEngine,
            PartitionEngine formedWith,
            boolean hasChangedEngine,
            Map<GroupId, ReplicaRow> rows)
            throws IOException {
        this.ratis = ratis;
        this.sharedEngine = sharedEngine;
        this.formedWith = formedWith;
        rows.forEach((group, row) -> {
            if (group.isPartition()) {
                usersOf(engineOf(row)).add(group);
            }
        });
        if (!onShared.isEmpty() || (formedWith == PARTITION_ENGINE_SHARED && !hasChangedEngine)) {
            shared = sharedEngine.start();
        } else {
            sharedEngine.remove();
        }
    }

    private Set<GroupId> usersOf(PartitionEngine engine) {
        return engine == PARTITION_ENGINE_SHARED ? onShared : onRatis;
    }

    PartitionEngine engineOf(ReplicaRow row) {
        return row.hasEngine() ? row.getEngine() : formedWith;
    }

    /** The row names no engine in a cluster that has never changed it, because older versions must be able to use the row. */
    ReplicaRow withEngine(ReplicaRow row, PartitionEngine engine) {
        return (engine == formedWith
                        ? row.toBuilder().clearEngine()
                        : row.toBuilder().setEngine(engine))
                .build();
    }

    /** Whether the shared engine runs, and has all partitions of this node. */
    boolean isAllShared() {
        return shared != null && onRatis.isEmpty();
    }

    /** The host of an engine. It keeps running until the group has left it. */
    synchronized GroupHost use(GroupId group, PartitionEngine engine) throws IOException {
        GroupHost host = engine == PARTITION_ENGINE_SHARED ? startShared() : ratis;
        usersOf(engine).add(group);
        return host;
    }

    private GroupHost startShared() throws IOException {
        GroupHost running = shared;
        if (running == null) {
            finishRemoval();
            running = sharedEngine.start();
            shared = running;
        }
        return running;
    }

    /** Deletes what the other engine has of a closed replica. A move that was interrupted can leave files there. */
    void deleteOutside(GroupId group, PartitionEngine engine) throws IOException {
        PartitionEngine other = engine == PARTITION_ENGINE_SHARED ? PARTITION_ENGINE_RATIS : PARTITION_ENGINE_SHARED;
        GroupHost host = other == PARTITION_ENGINE_SHARED ? shared : ratis;
        if (host != null && host.exists(group)) {
            use(group, other).closed(group, ClosedState.neverOpened(List.of())).delete();
        }
    }

    /** Called when the row of a replica names this engine. */
    void moved(GroupId group, PartitionEngine to) {
        (to == PARTITION_ENGINE_SHARED ? onRatis : onShared).remove(group);
    }

    /** Called when the row of a replica has been deleted. */
    void deleted(GroupId group) {
        onRatis.remove(group);
        onShared.remove(group);
    }

    /** Starts the shared engine before partitions arrive, and removes it when the last one has left. May block. */
    public synchronized void prepareFor(PartitionEngine target) throws IOException {
        if (target == PARTITION_ENGINE_SHARED) {
            startShared();
        } else if (onShared.isEmpty()) {
            isRemovalUnfinished |= shared != null;
            shared = null;
            finishRemoval();
        }
    }

    private void finishRemoval() throws IOException {
        if (isRemovalUnfinished) {
            sharedEngine.remove();
            isRemovalUnfinished = false;
        }
    }
}
