package io.holdfast.node.request;

import io.holdfast.consensus.ThreadPools;
import io.holdfast.storage.log.OwnFiles;
import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The temporary files of uploads. They are never flushed, and the next start deletes them. A file is open only during one write or read, so
 * uploads cannot use up the file descriptors. Methods that use the disk run on the executor.
 */
public final class UploadFiles {
    private static final Logger LOG = LoggerFactory.getLogger(UploadFiles.class);
    /** The files can take a quarter of the spare space. */
    private static final int SPARE_PART = 4;

    final Executor executor;
    private final Path folder;
    private final LongSupplier spareBytes;
    private final AtomicLong filesSoFar = new AtomicLong();
    private final AtomicLong used = new AtomicLong();
    private volatile long bytesMax;

    /** @param spareBytes how much the disk can take until the node refuses writes */
    public UploadFiles(Path folder, LongSupplier spareBytes, Executor executor) throws IOException {
        this.folder = folder;
        this.spareBytes = spareBytes;
        this.executor = executor;
        OwnFiles.delete(folder, OwnFiles.NUMBERED);
        measure();
    }

    public long used() {
        return used.get();
    }

    void measureLater() {
        ThreadPools.tryExecute(executor, this::measure);
    }

    private void measure() {
        bytesMax = (spareBytes.getAsLong() + used()) / SPARE_PART;
    }

    boolean hasRoomFor(long bytes) {
        return used() + bytes <= bytesMax;
    }

    /** @param bytes negative to release them */
    void count(long bytes) {
        used.addAndGet(bytes);
    }

    Path newPath() {
        return folder.resolve(Long.toString(filesSoFar.incrementAndGet()));
    }

    void append(Path file, List<ByteBuf> pieces) {
        try {
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(folder);
            }
            try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                for (ByteBuf piece : pieces) {
                    while (piece.isReadable()) {
                        piece.readBytes(out, piece.readableBytes());
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fills the buffer. */
    void read(Path file, ByteBuf into) {
        try (FileChannel in = FileChannel.open(file)) {
            while (into.isWritable()) {
                if (into.writeBytes(in, into.writableBytes()) < 0) {
                    throw new EOFException(file + " is too short");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete {}, which stays until the next start: {}", file, e.toString());
        }
    }
}
