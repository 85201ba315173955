package io.holdfast.node.scrub;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.tier.ObjectCache;
import io.holdfast.consensus.tier.ObjectRows;
import io.holdfast.internal.v1.TierObject;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.tier.TierServices;
import io.holdfast.storage.tier.DamagedObjectException;
import io.holdfast.storage.tier.ObjectIndex;
import io.holdfast.storage.tier.ObjectRange;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Checks the objects of the partitions that this node leads. One thread runs it; any thread may ask for the results. */
final class ObjectScrub {
    private static final int OBJECTS_PER_STEP = 100;
    private static final int FINDINGS_MAX = 1000;

    /** What a request counts for the speed of a regular round. */
    private static final int REQUEST_BYTES = 256 << 10;

    private final ClusterState state;
    private final ObjectCache.Store stores;
    private final List<Finding> findings = new CopyOnWriteArrayList<>();
    private final AtomicLong checked = new AtomicLong();

    record Finding(GroupId partition, String reason) {}

    interface Pace {
        void after(long bytes) throws InterruptedException;
    }

    ObjectScrub(ClusterState state, ObjectCache.Store stores) {
        this.state = state;
        this.stores = stores;
    }

    List<Finding> findings() {
        return findings;
    }

    long checked() {
        return checked.get();
    }

    /** @param readsAll false to read only the index of each object */
    void run(boolean readsAll, Pace pace) throws InterruptedException {
        findings.clear();
        checked.set(0);
        for (PartitionReplica replica : TierServices.replicas(state)) {
            try {
                if (state.leads(replica)) {
                    check(replica, readsAll, pace);
                }
            } catch (IOException | Refusal e) {
                add(replica, "its objects could not be checked: " + e.getMessage());
            }
        }
    }

    private void check(PartitionReplica replica, boolean readsAll, Pace pace) throws IOException, InterruptedException {
        List<TierObject> objects = replica.tier().records().objects(0, OBJECTS_PER_STEP);
        while (!objects.isEmpty()) {
            for (TierObject object : objects) {
                check(replica, object, readsAll, pace);
                checked.incrementAndGet();
            }
            objects = replica.tier()
                    .records()
                    .objects(objects.get(objects.size() - 1).getUntilOffset(), OBJECTS_PER_STEP);
        }
    }

    private void check(PartitionReplica replica, TierObject object, boolean readsAll, Pace pace)
            throws IOException, InterruptedException {
        ObjectRange range = ObjectRows.index(object);
        try {
            ObjectIndex index = ObjectIndex.decode(object.getName(), range.download(stores.get()));
            pace.after(REQUEST_BYTES);
            for (ObjectIndex.Entry piece : readsAll ? index.pieces() : List.<ObjectIndex.Entry>of()) {
                range = piece.range();
                range.download(stores.get());
                pace.after(range.bytes());
            }
        } catch (DamagedObjectException e) {
            if (object.getUntilOffset() > replica.log().firstOffset()) { // otherwise it was deleted meanwhile
                add(replica, replica.tier().damaged().add(object, range, String.valueOf(e.getMessage())));
            }
        }
    }

    private void add(PartitionReplica replica, String reason) {
        if (findings.size() < FINDINGS_MAX) {
            findings.add(new Finding(replica.group().group(), reason));
        }
    }
}
