package io.holdfast.node.tier;

import com.google.common.io.ByteSource;
import io.holdfast.storage.tier.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Tries each kind of call that the tier makes, with an object of its own. For a thread that may wait for the store. */
final class StoreProbe {
    private final ObjectStore store;
    private final String top;
    private final String folder;
    private final String name;

    /** @param id no other probe may have it at the same time. A store that refuses deletions keeps one object for each */
    StoreProbe(ObjectStore store, String id) {
        this.store = store;
        top = id + ".probe";
        folder = top + "/";
        name = folder + "object";
    }

    /**
     * @param mustErase whether to refuse a store that keeps old versions of deleted objects
     * @throws IOException with advice
     */
    void run(boolean mustErase) throws IOException {
        byte[] content = name.getBytes(StandardCharsets.UTF_8);
        store.put(name, ByteSource.wrap(content));
        try {
            checkRange(content, content.length / 2, content.length / 4);
            checkRange(content, content.length / 2, content.length);
            if (!store.topFolders().contains(top) || !store.list(folder, 2).contains(name)) {
                throw new IOException("its listings lack an object that it has stored");
            }
        } catch (IOException e) {
            try {
                delete(false);
            } catch (IOException next) {
                e.addSuppressed(next);
            }
            throw e;
        }
        if (delete(mustErase).contains(name) || isFound()) {
            throw new IOException("it still has " + name + " after its deletion");
        }
    }

    private void checkRange(byte[] content, int position, int bytes) throws IOException {
        byte[] expected = Arrays.copyOfRange(content, position, Math.min(content.length, position + bytes));
        try (InputStream in = store.read(name, position, bytes)) {
            if (!Arrays.equals(in.readAllBytes(), expected)) {
                throw new IOException("it returns other bytes than it has stored");
            }
        }
    }

    /** Returns what is left. The listing also removes the empty folder. */
    private List<String> delete(boolean mustErase) throws IOException {
        if (mustErase) {
            store.erase(name);
        } else {
            store.delete(name);
        }
        return store.list(folder, 2);
    }

    private boolean isFound() throws IOException {
        try {
            return MarkedStore.has(store, name);
        } catch (IOException e) {
            throw new IOException(
                    "it does not report a missing object as missing. In S3, permit s3:ListBucket for the whole bucket,"
                            + " without a condition. " + e.getMessage(),
                    e);
        }
    }
}
