package io.holdfast.consensus.metadata;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.internal.v1.CheckpointStart;
import io.holdfast.internal.v1.FetchCheckpointRequest;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.internal.v1.FollowMetadataResponse;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NumberedCommand;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Table;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the metadata group. It owns the current {@link MetadataImage}, which each command replaces. Checkpoints store the
 * image; after a crash, the later commands are applied again.
 */
final class MetadataMachine extends GroupMachine {
    private static final int TAIL_COMMANDS_MAX = 1_000;
    private static final long TAIL_BYTES_MAX = 1 << 20;

    private final StateTables tables;
    private final CheckpointSource source;
    private final Consumer<MetadataImage> onChange;
    private final Runnable onNews;
    /** Guarded by the state lock. */
    private final MetadataTail tail = new MetadataTail(TAIL_COMMANDS_MAX, TAIL_BYTES_MAX);

    private volatile MetadataImage image = MetadataImage.EMPTY;
    private long nowMs;

    /**
     * @param onChange is called with each new image, on the apply thread; must not block
     * @param onNews is called after each applied entry and after a change of leader; must not block
     */
    MetadataMachine(
            StateTables tables,
            CheckpointSource source,
            GroupListener listener,
            Executor installer,
            Consumer<MetadataImage> onChange,
            Runnable onNews) {
        super(GroupId.METADATA, listener, installer);
        this.tables = tables;
        this.source = source;
        this.onChange = onChange;
        this.onNews = onNews;
    }

    MetadataImage image() {
        return image;
    }

    private void publish(MetadataImage changed) {
        image = changed;
        onChange.accept(changed);
    }

    @Override
    protected @Nullable EntryId load(EntryLog log) throws IOException {
        byte[] bytes = tables.get(Table.CHECKPOINTS, GroupId.METADATA.bytes());
        return bytes == null ? null : restore(MetadataImageRow.parseFrom(bytes));
    }

    private EntryId restore(MetadataImageRow row) {
        nowMs = row.getNowMs();
        tail.restart(row.getAppliedIndex());
        publish(MetadataImage.of(row));
        return new EntryId(row.getAppliedTerm(), row.getAppliedIndex());
    }

    @Override
    protected Step capture(EntryId appliedUpTo) {
        MetadataImageRow row = image.toRow(appliedUpTo.index(), appliedUpTo.term(), nowMs);
        return () -> tables.write(new Update().put(Table.CHECKPOINTS, GroupId.METADATA.bytes(), row.toByteArray()));
    }

    @Override
    protected ByteBuffer execute(EntryId id, ByteBuffer bytes) throws IOException {
        MetadataCommand command = MetadataCommand.parseFrom(bytes);
        nowMs = Math.max(nowMs, command.getNowMs());
        MetadataReply.Builder reply = MetadataReply.newBuilder();
        MetadataImage changed = MetadataCommands.apply(image, id.index(), nowMs, command, reply);
        if (changed != image) {
            publish(changed);
        }
        tail.add(id.index(), command);
        return ByteBuffer.wrap(reply.build().toByteArray());
    }

    @Override
    protected void applied() {
        onNews.run();
    }

    @Override
    public void leaderKnown(int leaderNode) {
        super.leaderKnown(leaderNode);
        onNews.run();
    }

    // ---- updates for other nodes

    /** Everything after a Raft index, for a node that does not vote: the commands, or the whole image if they are no longer available. */
    FollowMetadataResponse.Builder after(long index) {
        return locked(() -> {
            EntryId applied = lastApplied();
            FollowMetadataResponse.Builder answer =
                    FollowMetadataResponse.newBuilder().setAppliedIndex(Math.max(0, applied.index()));
            List<NumberedCommand> commands = tail.after(index);
            return commands == null
                    ? answer.setImage(image.toRow(applied.index(), applied.term(), nowMs))
                    : answer.addAllCommands(commands);
        });
    }

    void sendCheckpoint(long minIndex, Consumer<FetchCheckpointResponse> part) throws IOException {
        MetadataImageRow row = locked(() -> {
            EntryId applied = lastApplied();
            if (applied.index() < minIndex) {
                throw new IOException("metadata is applied only up to entry " + applied.index());
            }
            return image.toRow(applied.index(), applied.term(), nowMs);
        });
        part.accept(FetchCheckpointResponse.newBuilder()
                .setStart(CheckpointStart.newBuilder().setMetadata(row))
                .build());
    }

    @Override
    protected Object fetch(int leaderNode, long minIndex) throws IOException {
        List<MetadataImageRow> received = new ArrayList<>();
        source.fetch(
                leaderNode,
                FetchCheckpointRequest.newBuilder()
                        .setGroupId(UnsafeByteOperations.unsafeWrap(GroupId.METADATA.bytes()))
                        .setMinIndex(minIndex)
                        .build(),
                part -> received.add(part.getStart().getMetadata()));
        if (received.size() != 1) {
            throw new IOException("expected one metadata image, got " + received.size());
        }
        return received.get(0);
    }

    @Override
    protected EntryId endOf(Object fetched) {
        MetadataImageRow row = (MetadataImageRow) fetched;
        return new EntryId(row.getAppliedTerm(), row.getAppliedIndex());
    }

    @Override
    protected EntryId adopt(Object fetched) throws IOException {
        MetadataImageRow row = (MetadataImageRow) fetched;
        tables.write(new Update().put(Table.CHECKPOINTS, GroupId.METADATA.bytes(), row.toByteArray()));
        return restore(row);
    }

    @Override
    protected void release() {}
}
