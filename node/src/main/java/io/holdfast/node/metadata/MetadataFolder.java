package io.holdfast.node.metadata;

import io.holdfast.consensus.partition.DamagedLogs;
import io.holdfast.record.WallClock;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.Path;

/** The folder with the Raft log and the votes of this node's replica of the metadata. */
public record MetadataFolder(Path path) {
    /** Moves the files of the closed replica to {@code metadata-discarded} beside the folder, which keeps the latest few. */
    void setAside() throws IOException {
        new DamagedLogs(path.resolveSibling("metadata-discarded"), WallClock::millis).take(path);
        DurableDirectory.force(path.resolveSibling("."));
    }
}
