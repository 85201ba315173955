package io.holdfast.consensus.partition;

import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.storage.log.CheckpointFiles;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.LogIdentity;
import io.holdfast.storage.state.StateTables;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** The files and rows of a replica's checkpoint, open for reading. Later checkpoints do not affect them. One thread at a time. */
final class StoredCheckpoint implements Closeable {
    private final PartitionCheckpoint checkpoint;
    private final CheckpointFiles files;
    private final CheckpointRows rows;
    private final StateTables.View view;

    /** The replica must store no other checkpoint during this call. */
    StoredCheckpoint(PartitionCheckpoint checkpoint, Path folder, LogIdentity identity, CheckpointRows rows)
            throws IOException {
        this.checkpoint = checkpoint;
        this.rows = rows;
        this.view = rows.view();
        try {
            this.files = CheckpointFiles.open(folder, identity, CheckpointRows.toLog(checkpoint));
        } catch (IOException e) {
            view.close();
            throw e;
        }
    }

    /** The last checkpoint of a replica, which is empty if it has none yet. */
    static StoredCheckpoint last(PartitionPaths paths, LogIdentity identity, CheckpointRows rows) throws IOException {
        PartitionCheckpoint stored = rows.checkpoint();
        PartitionCheckpoint last = stored == null ? PartitionCheckpoint.getDefaultInstance() : stored;
        return new StoredCheckpoint(last, paths.log(last.getLogFolder()), identity, rows);
    }

    PartitionCheckpoint checkpoint() {
        return checkpoint;
    }

    CheckpointFiles files() {
        return files;
    }

    /** Reads the rows that the replica would load after a restart. The state tables compare them with their checksums. */
    void readRows(CheckpointRows.RowVisitor visitor) throws IOException {
        rows.readAll(view, checkpoint.getRowsGeneration(), visitor);
    }

    /** @throws DamagedLogException if files or rows do not match their checksums */
    void verify(boolean withBatches) throws IOException {
        for (CheckpointFiles.OpenSegment segment : files.segments()) {
            segment.verify(withBatches ? 0 : Long.MAX_VALUE);
        }
        readRows((key, value) -> {});
    }

    @Override
    public void close() throws IOException {
        view.close();
        files.close();
    }
}
