package io.holdfast.cli.backup;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where backups are kept: files with names such as {@code backups/x.json}. A file is complete and durable, or it does not exist. It never
 * changes. {@code toString} is the place as the user named it. Thread-safe.
 */
interface BackupStore extends Closeable {
    String LOCK = "lock";

    /** A lock that is held while a backup is made, so that there is only one at a time. */
    interface Hold extends Closeable {
        /** @throws IOException if the lock was lost, so that another backup may be running */
        void check() throws IOException;
    }

    /** @throws io.holdfast.node.config.ConfigException if another backup is being made */
    Hold hold() throws IOException;

    /** The name of a file that makes the place not empty. Incidental files and those of an interrupted first backup do not count. */
    Optional<String> anyFile() throws IOException;

    boolean has(String name) throws IOException;

    /** Names, without the folder, of the files directly in a folder. Empty if there is no such folder. */
    List<String> list(String folder) throws IOException;

    /** @throws java.nio.file.NoSuchFileException if there is no such file */
    InputStream open(String name) throws IOException;

    /**
     * A local file to {@link #write}, and then to {@link #put} into this folder. A caller that does not put it deletes it. One per folder at a time.
     */
    Path scratch(String folder) throws IOException;

    /** Opens a scratch file for the content of the file with this name. */
    default OutputStream write(Path scratch, String name) throws IOException {
        return Files.newOutputStream(scratch);
    }

    /** Stores a local file under this name, and deletes it locally. When this returns, the stored file is on disk. */
    void put(Path written, String name) throws IOException;

    /** The folder of the file with this name. */
    default String folder(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    default void put(byte[] bytes, String name) throws IOException {
        Path scratch = scratch(folder(name));
        try {
            try (OutputStream out = write(scratch, name)) {
                out.write(bytes);
            }
            put(scratch, name);
        } finally {
            Files.deleteIfExists(scratch);
        }
    }
}
