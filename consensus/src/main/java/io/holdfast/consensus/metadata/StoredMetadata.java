package io.holdfast.consensus.metadata;

import com.google.common.collect.Comparators;
import io.holdfast.consensus.raft.ClosedLog;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Table;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest metadata that a stopped node has: its checkpoint with its whole Raft log, or the image that it has received as a node that
 * does not vote. A follower can hold acknowledged entries without knowing that they are committed, so all entries count. A damaged
 * log counts up to the damage: a later command could give an id to another topic than it did. One thread.
 */
public final class StoredMetadata {
    private static final Logger LOG = LoggerFactory.getLogger(StoredMetadata.class);

    private MetadataImage image = MetadataImage.EMPTY;
    private EntryId last = EntryId.NONE;
    private long nowMs;
    private long checkpointIndex = -1;

    private StoredMetadata() {}

    /** @param log null if the node has none that continues its checkpoint */
    public static StoredMetadata read(StateTables tables, @Nullable ClosedLog log) throws IOException {
        StoredMetadata stored = new StoredMetadata();
        byte[] checkpoint = tables.get(Table.CHECKPOINTS, GroupId.METADATA.bytes());
        stored.takeIfNewer(checkpoint);
        stored.checkpointIndex = checkpoint == null ? -1 : stored.last.index();
        if (log != null) {
            stored.applyReadable(log);
        }
        stored.takeIfNewer(tables.get(Table.NODE, FollowedMetadata.KEY));
        return stored;
    }

    private void applyReadable(ClosedLog log) throws IOException {
        try {
            EntryId end = log.forEachAfter(checkpointIndex, this::apply);
            last = Comparators.max(last, end);
        } catch (DamagedLogException e) {
            LOG.debug("the metadata end with entry {}: {}", last, e.getMessage());
        }
    }

    /** A received image names no term. */
    private void takeIfNewer(byte @Nullable [] bytes) throws IOException {
        MetadataImageRow row = bytes == null ? null : MetadataImageRow.parseFrom(bytes);
        if (row != null && row.getAppliedIndex() > last.index()) {
            image = MetadataImage.of(row);
            last = new EntryId(Math.max(last.term(), row.getAppliedTerm()), row.getAppliedIndex());
            nowMs = row.getNowMs();
        }
    }

    private void apply(EntryId id, ByteBuffer bytes) throws IOException {
        MetadataCommand command = MetadataCommand.parseFrom(bytes);
        nowMs = Math.max(nowMs, command.getNowMs());
        image = MetadataCommands.apply(image, id.index(), nowMs, command, MetadataReply.newBuilder());
        last = id;
    }

    public MetadataImage image() {
        return image;
    }

    /** {@link EntryId#NONE} if the node has no metadata. */
    public EntryId last() {
        return last;
    }

    /** -1 if the node has no checkpoint. */
    public long checkpointIndex() {
        return checkpointIndex;
    }

    /** The time of the last command. */
    public long nowMs() {
        return nowMs;
    }

    /**
     * The update that replaces the metadata of a stopped node. Its Raft log must not be used afterwards.
     *
     * @param checkpoint null to leave the node without metadata
     */
    public static Update replaceWith(@Nullable MetadataImageRow checkpoint) {
        Update update = new Update().delete(Table.NODE, FollowedMetadata.KEY);
        return checkpoint == null
                ? update.delete(Table.CHECKPOINTS, GroupId.METADATA.bytes())
                : update.put(Table.CHECKPOINTS, GroupId.METADATA.bytes(), checkpoint.toByteArray());
    }
}
