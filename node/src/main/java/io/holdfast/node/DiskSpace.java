package io.holdfast.node;

import io.holdfast.node.admin.DiskFacts;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Whether the disk of the data directory is nearly full; measured at most every half second. Any thread. */
final class DiskSpace implements DiskFacts {
    private static final long LOOK_EVERY_NANOS = 500_000_000L;

    private final FileStore store;
    private final long freeBytesMin;
    private volatile long lookedAt;
    private volatile long freeBytes;

    DiskSpace(Path directory, long freeBytesMin) throws IOException {
        this.store = Files.getFileStore(directory);
        this.freeBytesMin = freeBytesMin;
        look();
    }

    @Override
    public boolean isNearlyFull() {
        return spareBytes() < 0;
    }

    /** How much the disk can take until it is nearly full; negative if it is. */
    long spareBytes() {
        if (System.nanoTime() - lookedAt > LOOK_EVERY_NANOS) {
            look();
        }
        return freeBytes - freeBytesMin;
    }

    @Override
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public long totalBytes() {
        try {
            return store.getTotalSpace();
        } catch (IOException e) {
            return 0;
        }
    }

    /** Measures now. */
    void look() {
        lookedAt = System.nanoTime();
        try {
            freeBytes = store.getUsableSpace();
        } catch (IOException e) {
            freeBytes = 0; // if the disk cannot be measured, the node must not rely on it
        }
    }
}
