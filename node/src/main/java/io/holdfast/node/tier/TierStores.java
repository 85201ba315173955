package io.holdfast.node.tier;

import io.holdfast.consensus.metadata.Tier;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.storage.tier.FolderObjects;
import io.holdfast.storage.tier.ObjectStore;
import io.holdfast.v1.TierStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Opens the store that the metadata name. Any thread that may wait for the network. */
public final class TierStores implements Closeable {
    private final ClusterState state;

    /** A store that was replaced stays open, because calls may still use it. */
    private final Map<TierStore, ObjectStore> opened = new ConcurrentHashMap<>();

    public TierStores(ClusterState state) {
        this.state = state;
    }

    public synchronized ObjectStore current() throws IOException {
        Tier tier = state.image().tier();
        if (!tier.hasStore()) {
            throw new IOException("the node knows no store: see holdfast tier status");
        }
        ObjectStore store = opened.get(tier.store());
        if (store == null) {
            store = new MarkedStore(open(tier.store()), state.clusterId());
            opened.put(tier.store(), store);
        }
        return store;
    }

    static boolean isBucket(TierStore store) {
        return store.getPlace().startsWith(Bucket.SCHEME);
    }

    /** The caller closes it. */
    static ObjectStore open(TierStore store) throws IOException {
        try {
            return isBucket(store) ? BucketObjects.open(store) : new FolderObjects(Path.of(store.getPlace()));
        } catch (NoClassDefFoundError e) {
            throw new IOException(
                    "use a folder, or add s3 and apache5-client of AWS's SDK to the class path of this node", e);
        }
    }

    @Override
    public void close() throws IOException {
        for (ObjectStore store : opened.values()) {
            store.close();
        }
    }
}
