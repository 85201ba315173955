package io.holdfast.node;

import io.holdfast.node.config.ConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** Ensures that only one process uses a data directory. The kernel releases the lock when the process ends, for whatever reason. */
final class DirectoryLock implements Closeable {
    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    static DirectoryLock take(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        @Nullable FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            channel.close();
            throw new ConfigException("another process uses the data directory " + directory
                    + ": stop it, or choose another node.data-dir");
        }
        return new DirectoryLock(channel);
    }

    /** For a command that changes the files of a node. */
    static DirectoryLock takeFromStoppedNode(Path directory) throws IOException {
        Path state = directory.resolve(DataFolders.STATE);
        String owner = Files.getOwner(Files.exists(state) ? state : directory).getName();
        if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
            throw new IOException("run it as the user " + owner
                    + ": the node could not change files that root creates in " + directory);
        }
        try {
            return take(directory);
        } catch (ConfigException e) {
            throw new IOException("stop the node first: another process uses the data directory " + directory, e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
