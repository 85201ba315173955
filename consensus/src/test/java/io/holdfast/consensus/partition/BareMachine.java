package io.holdfast.consensus.partition;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.LogSettings;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.PartitionLog;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The state machine of a partition without a replica around it. The test opens it. */
public final class BareMachine {
    private final PartitionMachine machine;

    public BareMachine(GroupId group, Path folder, LogSettings settings, StateTables tables, CheckpointSource source)
            throws IOException {
        DurableDirectory.create(folder);
        machine = new PartitionMachine(
                group,
                new PartitionPaths(folder),
                settings,
                new LogEnds(),
                new NewRecords(null),
                null,
                tables,
                new Erasures(folder.resolveSibling("erasing")),
                source,
                new GroupListener() {},
                Runnable::run);
    }

    /** A command that appends one record. */
    public static ByteBuffer append(String value) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
        builder.add(new LogRecord(1000, null, value.getBytes(UTF_8), List.of()));
        ByteBuffer batch = builder.build();
        AppendCommand.Builder append = AppendCommand.newBuilder()
                .addBatches(BatchHeader.newBuilder()
                        .setSize(batch.remaining())
                        .setRecordCount(1)
                        .setCrc(new RecordBatch(batch).crc()))
                .setPayload(ByteString.copyFrom(batch.duplicate()));
        return ByteBuffer.wrap(
                PartitionCommand.newBuilder().setAppend(append).build().toByteArray());
    }

    public GroupMachine machine() {
        return machine;
    }

    public PartitionLog log() {
        return machine.log();
    }

    /** Lets another machine copy the checkpoints of this one. */
    public CheckpointSource asSource() {
        return (node, request, part) -> machine.sendCheckpoint(request, part);
    }

    /** The values of all records that the log has. */
    public List<String> values() throws Exception {
        List<String> values = new ArrayList<>();
        long offset = log().startOffset();
        while (offset < log().nextOffset()) {
            LogSlice slice = log().read(offset, Long.MAX_VALUE, 1 << 20);
            for (LogSlice.Part part : slice.parts()) {
                new RecordBatch(part.bytes())
                        .forEach(1 << 20, (delta, record) -> values.add(new String(record.value(), UTF_8)));
            }
            offset = slice.nextOffset();
        }
        return values;
    }
}
