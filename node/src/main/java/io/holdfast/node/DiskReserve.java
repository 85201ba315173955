package io.holdfast.node;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.holdfast.node.replica.RoomRules;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Space that the node holds, and frees when another program takes the last bytes of the disk. On Linux and macOS its file has no name, so
 * nothing of it outlasts the process. One thread.
 */
final class DiskReserve implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
    /** The reserve grows in steps, so that it does not slow a start. */
    private static final int STEP_BYTES = 256 << 10;

    private final FileChannel file;
    private final long freeBytesMin;
    private final long floorBytes;
    private long bytes;

    DiskReserve(Path directory, long freeBytesMin) throws IOException {
        this.file = FileChannel.open(directory.resolve("reserve"), CREATE, TRUNCATE_EXISTING, WRITE, DELETE_ON_CLOSE);
        this.freeBytesMin = freeBytesMin;
        this.floorBytes = RoomRules.entriesFloor(freeBytesMin);
    }

    /** Frees the reserve, or takes a part of it, if the free space calls for that. */
    void adjustTo(long freeBytes) throws IOException {
        if (freeBytes < floorBytes && bytes > 0) {
            file.truncate(0);
            LOG.warn("the disk is full, so the node has freed its reserve of {} KiB", bytes >> 10);
            bytes = 0;
            return;
        }
        int step = (int) Math.min(STEP_BYTES, 2 * floorBytes - bytes);
        if (step > 0 && freeBytes - step >= freeBytesMin) {
            byte[] noise = new byte[step]; // a file system that compresses would not store zeros
            ThreadLocalRandom.current().nextBytes(noise);
            bytes += file.write(ByteBuffer.wrap(noise), bytes);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
