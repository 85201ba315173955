package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/** Creates directories so that their names survive a power failure, and deletes them. */
public final class DurableDirectory {
    private static final FileAttribute<?>[] NO_ATTRIBUTES = {};
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private DurableDirectory() {}

    /** Creates the directory and its missing parents. All names are on disk when this returns. */
    public static void create(Path directory) throws IOException {
        create(directory, NO_ATTRIBUTES);
    }

    /**
     * Like {@link #create}, but other users of the machine cannot enter the directory. A directory that exists keeps its permissions.
     * On a file system without POSIX permissions, this is the same as {@link #create}.
     */
    public static void createPrivate(Path directory) throws IOException {
        boolean isPosix =
                directory.getFileSystem().supportedFileAttributeViews().contains("posix");
        create(directory, isPosix ? new FileAttribute<?>[] {OWNER_ONLY} : NO_ATTRIBUTES);
    }

    private static void create(Path directory, FileAttribute<?>[] attributes) throws IOException {
        Path absolute = directory.toAbsolutePath();
        if (Files.isDirectory(absolute)) {
            return;
        }
        Path parent = absolute.getParent();
        if (parent != null) {
            create(parent);
        }
        Files.createDirectories(absolute, attributes);
        if (parent != null) {
            force(parent);
        }
    }

    /** Flushes the names in a directory to disk. */
    public static void force(Path directory) throws IOException {
        try (FileChannel handle = FileChannel.open(directory, StandardOpenOption.READ)) {
            DiskCalls.run(directory, () -> handle.force(true));
        }
    }

    /** Deletes a directory and everything in it. Has no effect if it does not exist. */
    public static void deleteTree(Path tree) throws IOException {
        if (!Files.exists(tree)) {
            return;
        }
        Files.walkFileTree(tree, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (SegmentFiles.isData(file.toString())) {
                    LargeFiles.delete(file);
                } else {
                    Files.deleteIfExists(file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException e) throws IOException {
                Files.deleteIfExists(directory);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
