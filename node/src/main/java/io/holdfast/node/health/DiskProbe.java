package io.holdfast.node.health;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.holdfast.node.health.DiskVerdict.Delay;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Times the write and flush of one page, so that a node knows the speed of a disk even while it is idle. The file loses its name when it
 * is opened, so nothing of it survives a crash. One thread runs the probe; any thread may ask for the delay.
 */
final class DiskProbe implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final int PAGE_BYTES = 4096;

    private final Path folder;
    private @Nullable FileChannel file;
    private volatile @Nullable Long beganNanos;
    private volatile long lastMs;

    DiskProbe(Path folder) {
        this.folder = folder;
    }

    Path folder() {
        return folder;
    }

    /** Blocks for as long as the disk does. A failure is no delay: the parts that store data report a full or broken disk. */
    void run() {
        long began = System.nanoTime();
        beganNanos = began;
        try {
            if (file == null) {
                file = FileChannel.open(folder.resolve("probe"), CREATE, WRITE, DELETE_ON_CLOSE);
            }
            file.write(ByteBuffer.allocate(PAGE_BYTES), 0);
            file.force(false);
        } catch (IOException e) {
            LOG.debug("cannot probe the disk of {}: {}", folder, e.toString());
        }
        lastMs = msSince(began);
        beganNanos = null;
    }

    Delay delay() {
        Long began = beganNanos;
        return new Delay(folder, lastMs, began == null ? 0 : msSince(began));
    }

    static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close the probe of {}: {}", folder, e.toString());
        }
    }
}
