package io.holdfast.node.tier;

import com.google.common.io.ByteSource;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.storage.tier.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * A store that must have the cluster's marker. A folder that is not mounted, or a bucket of another server, has none. So it gets no
 * records, and the objects that it lacks count neither as damaged nor as deleted.
 */
final class MarkedStore implements ObjectStore {
    private final ObjectStore store;
    private final String marker;

    MarkedStore(ObjectStore store, String clusterId) {
        this.store = store;
        this.marker = marker(clusterId);
    }

    static String marker(String clusterId) {
        return ClusterIds.original(clusterId) + ".tier";
    }

    static boolean has(ObjectStore store, String name) throws IOException {
        try (InputStream in = store.read(name, 0, 1)) {
            return in.readNBytes(1).length > 0;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private void checkMarker() throws IOException {
        if (!has(store, marker)) {
            throw new IOException(store + marker
                    + " is missing: make the store available to this node, or run holdfast tier set again"
                    + " if only that object was deleted");
        }
    }

    @Override
    public void put(String name, ByteSource content) throws IOException {
        checkMarker();
        store.put(name, content);
        checkMarker(); // the folder can have gone meanwhile
    }

    @Override
    public InputStream read(String name, long position, long bytes) throws IOException {
        try {
            return store.read(name, position, bytes);
        } catch (NoSuchFileException e) {
            checkMarker();
            throw e;
        }
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(name);
        checkMarker();
    }

    @Override
    public List<String> list(String folder, int namesMax) throws IOException {
        checkMarker();
        return store.list(folder, namesMax);
    }

    @Override
    public List<String> children(String folder) throws IOException {
        checkMarker();
        return store.children(folder);
    }

    @Override
    public void close() throws IOException {
        store.close();
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
