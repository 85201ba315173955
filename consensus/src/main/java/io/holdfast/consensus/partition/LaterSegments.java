package io.holdfast.consensus.partition;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.SegmentFiles;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The segments of a closed replica that can have records after its checkpoint. When the replica opens, it cuts off what its Raft log does not
 * have either. After damage to the checkpoints, these can be the only copy of acknowledged records.
 */
public final class LaterSegments {
    private LaterSegments() {}

    /** Copies them from one folder of partitions to the same place in another. They are on disk when the method returns. */
    public static void copy(StateTables tables, GroupId group, Path from, Path to) throws IOException {
        PartitionPaths paths = PartitionPaths.in(from, group);
        if (Files.notExists(paths.root())) {
            return;
        }
        Set<Path> complete = complete(new CheckpointRows(tables, group), paths);
        List<Path> later;
        try (Stream<Path> files = Files.walk(paths.root())) {
            later = files.filter(file -> isData(file) && !complete.contains(file))
                    .toList();
        }
        for (Path file : later) {
            Path copy = to.resolve(from.relativize(file));
            Path folder = Objects.requireNonNull(copy.getParent());
            DurableDirectory.create(folder);
            Files.copy(file, copy);
            try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            DurableDirectory.force(folder);
        }
    }

    /** All segments of the checkpoint but the last. */
    private static Set<Path> complete(CheckpointRows rows, PartitionPaths paths) throws IOException {
        PartitionCheckpoint checkpoint = rows.checkpoint();
        if (checkpoint == null) {
            return Set.of();
        }
        List<Path> named =
                SegmentFiles.of(paths.log(checkpoint.getLogFolder()), CheckpointRows.toLog(checkpoint)).stream()
                        .map(SegmentFiles.Part::file)
                        .filter(LaterSegments::isData)
                        .toList();
        return Set.copyOf(named.subList(0, Math.max(0, named.size() - 1)));
    }

    private static boolean isData(Path file) {
        return SegmentFiles.isData(file.getFileName().toString());
    }
}
