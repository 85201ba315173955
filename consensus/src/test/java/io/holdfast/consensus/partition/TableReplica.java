package io.holdfast.consensus.partition;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.internal.v1.StoredRow;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One replica of a component's table, on real state tables. It takes checkpoints, restarts from them, and copies those of other
 * replicas, as a partition does.
 */
public final class TableReplica<T extends ReplicatedTable> {
    private final TableType<T> type;
    private final CheckpointRows rows;
    private PartitionCheckpoint checkpoint = PartitionCheckpoint.getDefaultInstance();
    private T table;

    public TableReplica(StateTables tables, GroupId group, TableType<T> type) throws IOException {
        this.type = type;
        rows = new CheckpointRows(tables, group);
        table = type.loader().load(rows());
    }

    public T table() {
        return table;
    }

    /** The stored rows that the last checkpoint refers to. */
    public ComponentRows rows() {
        return rows.of(type, checkpoint.getRowsGeneration());
    }

    /** Stores the table, and what the test wants to find with it. */
    public void checkpoint(long appliedIndex, long nextOffset) throws IOException {
        checkpoint(appliedIndex, nextOffset, () -> {});
    }

    /** Entries that are applied while a checkpoint is flushed. */
    public interface Meanwhile {
        void run() throws IOException;
    }

    public void checkpoint(long appliedIndex, long nextOffset, Meanwhile meanwhile) throws IOException {
        Update update = new Update();
        table.store(rows(), update);
        checkpoint = checkpoint.toBuilder()
                .setAppliedIndex(appliedIndex)
                .setNextOffset(nextOffset)
                .build();
        meanwhile.run();
        rows.store(checkpoint, update);
        table.checkpointStored();
    }

    /** Of the last checkpoint. */
    public int appliedIndex() {
        return (int) checkpoint.getAppliedIndex();
    }

    /** Of the last checkpoint. */
    public long nextOffset() {
        return checkpoint.getNextOffset();
    }

    /** Forgets what is in memory. */
    public void restart() throws IOException {
        table = type.loader().load(rows());
        rows.deleteAllBut(checkpoint.getRowsGeneration());
    }

    /** Begins to copy the last checkpoint of this replica, which may go on meanwhile. */
    public Copy copyTo(TableReplica<T> receiver) throws IOException {
        receiver.rows.deleteAllBut(receiver.checkpoint.getRowsGeneration());
        return new Copy(receiver);
    }

    /** A checkpoint on its way to another replica. */
    public final class Copy {
        private final TableReplica<T> receiver;
        private final PartitionCheckpoint sent = checkpoint;
        private final StateTables.View view = rows.view();
        private final List<StoredRow> left = new ArrayList<>();

        private Copy(TableReplica<T> receiver) throws IOException {
            this.receiver = receiver;
        }

        /** Reads what is to be sent. */
        public void read() throws IOException {
            rows.readAll(
                    view,
                    sent.getRowsGeneration(),
                    (key, value) -> left.add(StoredRow.newBuilder()
                            .setKey(ByteString.copyFrom(key))
                            .setValue(ByteString.copyFrom(value))
                            .build()));
            view.close();
        }

        public boolean isSent() {
            return left.isEmpty();
        }

        /** The receiver writes the next rows. */
        public void send(int rowsMax) throws IOException {
            List<StoredRow> chunk = left.subList(0, Math.min(left.size(), rowsMax));
            receiver.rows.copy(sent.getAppliedIndex(), chunk);
            chunk.clear();
        }

        /** The receiver goes on from the copy. */
        public void adopt() throws IOException {
            receiver.checkpoint =
                    sent.toBuilder().setRowsGeneration(sent.getAppliedIndex()).build();
            receiver.rows.store(receiver.checkpoint, new Update());
            receiver.restart();
        }
    }
}
