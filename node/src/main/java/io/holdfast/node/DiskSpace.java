package io.holdfast.node;

import io.holdfast.node.admin.DiskFacts;
import io.holdfast.node.health.FileSystemFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The room of a node, whose data directory can have several file systems. It is that of the file system with the partitions, because
 * replicas grow there. But if any is nearly full, it is that of the fullest one. Measured at most every half second. Any thread.
 */
final class DiskSpace implements DiskFacts {
    private static final long LOOK_EVERY_NANOS = 500_000_000L;

    private final List<FileSystemFolder> fileSystems;
    private final FileSystemFolder partitions;
    private final long freeBytesMin;
    private volatile long lookedAt;
    private volatile long leastFreeBytes;
    private volatile long freeBytes;
    private volatile FileSystemFolder shown;

    DiskSpace(Path data, long freeBytesMin) throws IOException {
        this.fileSystems = FileSystemFolder.of(data, DataFolders.FLUSHED);
        this.partitions =
                FileSystemFolder.of(data, List.of(DataFolders.PARTITIONS)).getLast();
        this.shown = partitions;
        this.freeBytesMin = freeBytesMin;
        look();
    }

    List<FileSystemFolder> fileSystems() {
        return fileSystems;
    }

    @Override
    public boolean isNearlyFull() {
        return spareBytes() < 0;
    }

    /** How much any of the file systems can take until the node is nearly full; negative if it is. */
    long spareBytes() {
        if (System.nanoTime() - lookedAt > LOOK_EVERY_NANOS) {
            look();
        }
        return leastFreeBytes - freeBytesMin;
    }

    @Override
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public long totalBytes() {
        return shown.totalBytes();
    }

    /** The folder on the file system that the figures describe. */
    Path folder() {
        return shown.path();
    }

    /** Measures now. */
    void look() {
        lookedAt = System.nanoTime();
        long ofPartitions = partitions.freeBytes();
        FileSystemFolder fullest = partitions;
        long least = ofPartitions;
        for (FileSystemFolder one : fileSystems) {
            long free = one.store().equals(partitions.store()) ? ofPartitions : one.freeBytes();
            if (free < least) {
                fullest = one;
                least = free;
            }
        }
        leastFreeBytes = least;
        shown = least < freeBytesMin ? fullest : partitions;
        freeBytes = least < freeBytesMin ? least : ofPartitions;
    }
}
