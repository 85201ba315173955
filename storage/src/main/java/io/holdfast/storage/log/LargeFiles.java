package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes and frees large files in steps. A flush of the journal waits behind all that the disk was given before it. That includes the
 * blocks of a deleted file, if the file system is mounted with {@code discard}. Any thread.
 */
public final class LargeFiles {
    static final long STEP_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(LargeFiles.class);
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    /** Each holds a descriptor. Further files are freed at once. */
    private static final int WAITING_FILES_MAX = 256;

    private static final long IDLE_SECONDS = 5;
    private static final Executor THREAD = new ThreadPoolExecutor(
            0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_FILES_MAX), work -> {
                Thread created = new Thread(work, "file-deletion");
                created.setDaemon(true);
                return created;
            });

    private LargeFiles() {}

    /** Whether to flush a file that has grown between these sizes, although nothing waits for it yet. */
    public static boolean isFlushDue(long sizeBefore, long size) {
        return sizeBefore / STEP_BYTES != size / STEP_BYTES;
    }

    /**
     * Deletes a file if it exists. Its name is gone at once, and another thread frees its space. Whoever has it open in this process can
     * still read it. It must not be a file that is ever mapped into memory: an access to its freed pages would crash the process.
     */
    public static void delete(Path file) throws IOException {
        delete(file, THREAD);
    }

    static void delete(Path file, Executor thread) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                || file.toFile().length() <= STEP_BYTES
                || !Files.isWritable(file)
                || !Files.isDirectory(DESCRIPTORS)) {
            Files.deleteIfExists(file);
            return;
        }
        Object key = keyOf(file);
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        boolean isHandedOver = false;
        try {
            Files.delete(file);
            // A power failure must not restore half a file.
            DurableDirectory.force(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            thread.execute(() -> free(file, key, channel));
            isHandedOver = true;
        } catch (RejectedExecutionException e) {
            LOG.debug("{} is freed at once, because many others wait", file);
        } finally {
            if (!isHandedOver) {
                channel.close();
            }
        }
    }

    /** After the deletion, nobody can open or link the file. So if this descriptor is its last one, nobody can see it shrink. */
    private static void free(Path file, Object key, FileChannel channel) {
        try (channel) {
            List<Path> open = descriptorsOf(key);
            if (open.size() == 1
                    && Files.getAttribute(open.get(0), "unix:nlink").equals(0)) {
                truncate(channel, 0);
            }
        } catch (IOException e) {
            LOG.debug("{} is freed at once: {}", file, e.toString());
        }
    }

    private static List<Path> descriptorsOf(Object key) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(DESCRIPTORS)) {
            for (Path descriptor : all) {
                try {
                    if (key.equals(keyOf(descriptor))) {
                        found.add(descriptor);
                    }
                } catch (NoSuchFileException closed) {
                    // meanwhile
                }
            }
        }
        return found;
    }

    private static Object keyOf(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /** Shortens a file, and leaves three quarters of the disk's time to others. */
    public static void truncate(FileChannel channel, long size) throws IOException {
        for (long next = channel.size() - STEP_BYTES; next > size; next -= STEP_BYTES) {
            long began = System.nanoTime();
            channel.truncate(next);
            channel.force(true); // a file system with a journal would discard the blocks of many steps together
            LockSupport.parkNanos(3 * (System.nanoTime() - began));
        }
        channel.truncate(size);
    }
}
