package io.holdfast.consensus.partition;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/**
 * The folders of a partition replica. {@code log-N} holds the segments; the current checkpoint names it. {@code copy} exists while the
 * replica copies a checkpoint from another replica.
 *
 * @param root folder of this partition
 */
record PartitionPaths(Path root) {
    static final String FIRST_LOG_FOLDER = "log-0";
    private static final String COPY = "copy";

    static PartitionPaths in(Path partitions, GroupId group) {
        return new PartitionPaths(partitions.resolve(group.topicId() + "-" + group.partition()));
    }

    static String logFolder(long index) {
        return "log-" + index;
    }

    Path log(String folder) {
        return root.resolve(folder);
    }

    /** When a file of a log was last written to, in milliseconds since 1970; 0 if there is none. */
    long lastWrittenMs() throws IOException {
        if (!Files.isDirectory(root)) {
            return 0;
        }
        long last = 0;
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                last = Math.max(last, Files.getLastModifiedTime(file).toMillis());
            }
        }
        return last;
    }

    /** The folder that receives a checkpoint from another replica. */
    Path copyFolder() {
        return root.resolve(COPY);
    }

    void emptyCopyFolder() throws IOException {
        DurableDirectory.deleteTree(copyFolder());
        DurableDirectory.create(copyFolder());
    }

    void moveCopyTo(String folder) throws IOException {
        // If a folder of this name exists, an earlier copy ended before its checkpoint was stored.
        DurableDirectory.deleteTree(log(folder));
        DurableDirectory.force(copyFolder());
        Files.move(copyFolder(), log(folder), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Deletes all folders except the one that the stored checkpoint names. */
    void deleteAllBut(String folder) throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(root)) {
            for (Path path : all) {
                if (!path.getFileName().toString().equals(folder)) {
                    DurableDirectory.deleteTree(path);
                }
            }
        }
    }
}
