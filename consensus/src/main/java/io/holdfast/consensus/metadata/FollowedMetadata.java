package io.holdfast.consensus.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.FollowMetadataResponse;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NumberedCommand;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Table;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata on a node that does not vote in the metadata group. It gets the commands that voters have applied, which are therefore
 * committed, and applies them to its own image. It also knows the current voters. The image is stored every few seconds; after a restart,
 * the node continues from there. Any thread.
 */
final class FollowedMetadata {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedMetadata.class);
    static final byte[] KEY = "metadata".getBytes(UTF_8);
    private static final long STORE_AFTER_NANOS = 5_000_000_000L;
    private static final long LEADER_KNOWN_NANOS = 3_000_000_000L;

    private final StateTables tables;
    private final LongSupplier nanoClock;
    private final Consumer<MetadataImage> onChange;
    private final Executor storer;
    private final AtomicBoolean isStoring = new AtomicBoolean();
    /** Held while the image is written. Taken before this object's lock, which no thread holds while it waits for the disk. */
    private final Object storeLock = new Object();

    private volatile MetadataImage image = MetadataImage.EMPTY;
    private volatile VoterAnswer latest;
    private volatile long index;
    private long nowMs;
    private long storedIndex;
    private volatile long storedAt;

    /** The latest answer of a voter. */
    private record VoterAnswer(int leaderNode, long term, List<Peer> voters, long votersIndex, long atNanos) {}

    /**
     * @param nanoClock like {@link System#nanoTime}
     * @param onChange is called with each new image; must not block
     * @param storer writes the image, so that the node follows the metadata even while its disk hangs
     */
    FollowedMetadata(StateTables tables, LongSupplier nanoClock, Consumer<MetadataImage> onChange, Executor storer) {
        this.storer = storer;
        this.tables = tables;
        this.nanoClock = nanoClock;
        this.onChange = onChange;
        this.latest = new VoterAnswer(0, 0, List.of(), 0, nanoClock.getAsLong());
        this.storedAt = nanoClock.getAsLong();
    }

    /** Loads the last stored image, if there is one. */
    synchronized void load() throws IOException {
        byte[] stored = tables.get(Table.NODE, KEY);
        if (stored != null) {
            restore(MetadataImageRow.parseFrom(stored));
            storedIndex = index;
            onChange.accept(image);
        }
    }

    /** Takes the checkpoint of this node's own replica, if that is newer. */
    synchronized void continueFromCheckpoint() throws IOException {
        byte[] stored = tables.get(Table.CHECKPOINTS, GroupId.METADATA.bytes());
        MetadataImageRow row = stored == null ? null : MetadataImageRow.parseFrom(stored);
        if (row != null && row.getAppliedIndex() > index) {
            onChange.accept(restore(row));
        }
    }

    private MetadataImage restore(MetadataImageRow row) {
        image = MetadataImage.of(row);
        index = row.getAppliedIndex();
        nowMs = row.getNowMs();
        return image;
    }

    /** Applies the answer of another node, except for commands that were already applied. Stores the image from time to time. */
    void take(FollowMetadataResponse answer) throws IOException {
        apply(answer);
        if (nanoClock.getAsLong() - storedAt > STORE_AFTER_NANOS && isStoring.compareAndSet(false, true)) {
            ThreadPools.tryExecute(storer, this::storeOrWarn);
        }
    }

    private void storeOrWarn() {
        try {
            store();
        } catch (IOException e) {
            storedAt = nanoClock.getAsLong();
            LOG.warn("cannot store the metadata, and tries again later: {}", e.getMessage());
        } finally {
            isStoring.set(false);
        }
    }

    private synchronized void apply(FollowMetadataResponse answer) throws IOException {
        MetadataImage before = image;
        if (answer.hasImage() && answer.getImage().getAppliedIndex() > index) {
            restore(answer.getImage());
        }
        for (NumberedCommand next : answer.getCommandsList()) {
            if (next.getIndex() > index) {
                nowMs = Math.max(nowMs, next.getCommand().getNowMs());
                image = MetadataCommands.apply(
                        image, next.getIndex(), nowMs, next.getCommand(), MetadataReply.newBuilder());
                index = next.getIndex();
            }
        }
        index = Math.max(index, answer.getAppliedIndex());
        keep(answer);
        if (image != before) {
            onChange.accept(image);
        }
    }

    private void keep(FollowMetadataResponse answer) {
        boolean newer = answer.getVotersIndex() >= latest.votersIndex && answer.getVotersCount() > 0;
        latest = new VoterAnswer(
                answer.getLeaderNode(),
                answer.getTerm(),
                newer ? answer.getVotersList().stream().map(MetadataImage::peer).toList() : latest.voters,
                newer ? answer.getVotersIndex() : latest.votersIndex,
                nanoClock.getAsLong());
    }

    /** Stores the image durably if it has changed. */
    void store() throws IOException {
        synchronized (storeLock) {
            if (index > storedIndex) {
                MetadataImageRow row = row();
                tables.write(new Update().put(Table.NODE, KEY, row.toByteArray()));
                storedIndex = row.getAppliedIndex();
                storedAt = nanoClock.getAsLong();
            }
        }
    }

    private synchronized MetadataImageRow row() {
        return image.toRow(index, 0, nowMs);
    }

    MetadataImage image() {
        return image;
    }

    /** Raft index of the last command that the image includes. */
    long index() {
        return index;
    }

    /** The leader's node id; 0 if no recent answer has named one. */
    int leaderNode() {
        VoterAnswer last = latest;
        return nanoClock.getAsLong() - last.atNanos < LEADER_KNOWN_NANOS ? last.leaderNode : 0;
    }

    long term() {
        return latest.term;
    }

    List<Peer> voters() {
        return latest.voters;
    }

    long votersIndex() {
        return latest.votersIndex;
    }
}
