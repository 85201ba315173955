package io.holdfast.consensus.partition;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.DiskRoom;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.consensus.stream.ReplicaStream;
import io.holdfast.consensus.stream.StreamTable;
import io.holdfast.consensus.tier.TierTable;
import io.holdfast.internal.v1.FetchCheckpointRequest;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.internal.v1.MirrorState;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.ExpectedFrames;
import io.holdfast.storage.log.FrameId;
import io.holdfast.storage.log.LogCheckpoint;
import io.holdfast.storage.log.LogIdentity;
import io.holdfast.storage.log.LogSettings;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.log.PartitionLog;
import io.holdfast.storage.log.SegmentRewrite;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of a partition. It owns the partition's log and its {@link PartitionState state}.
 *
 * <p>The payloads of entries are batches. A small payload is part of its command, and reaches the segments of the log when the entry is
 * applied. A large one is flushed there first ({@link SegmentPayloads}), and the Raft log holds only a header of some tens of bytes. A Raft
 * entry therefore never exists without its payload.
 */
final class PartitionMachine extends GroupMachine {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionMachine.class);

    private final PartitionPaths paths;
    private final LogIdentity identity;
    private final LogSettings logSettings;
    private final PayloadReaders payloadReaders;
    private final CheckpointRows rows;
    private final Erasures erasures;
    private final CheckpointSource source;
    private final DiskRoom room;
    private final CheckpointTransfers transfers = new CheckpointTransfers(System::nanoTime);
    private final LogEnds ends;
    private final NewRecords newRecords;
    /** Held for writing while a copied log replaces the current one. Taken after the state lock if both are needed. */
    private final ReadWriteLock replacing = new ReentrantReadWriteLock();

    private final SegmentPayloads payloads = new SegmentPayloads(this::log, replacing.readLock());

    private volatile @Nullable PartitionLog log;
    private volatile @Nullable PartitionState state;
    private String logFolder = PartitionPaths.FIRST_LOG_FOLDER;
    private boolean released;
    /** For which {@link #erase} has chosen the segments. Guarded by the state lock. */
    private @Nullable OffsetRange erasing;

    PartitionMachine(
            GroupId group,
            PartitionPaths paths,
            LogSettings logSettings,
            LogEnds ends,
            NewRecords newRecords,
            PayloadReaders payloadReaders,
            StateTables tables,
            Erasures erasures,
            CheckpointSource source,
            GroupListener listener,
            Executor installer) {
        super(group, listener, installer);
        this.paths = paths;
        this.identity = new LogIdentity(group.topicId(), group.partition());
        this.logSettings = logSettings;
        this.ends = ends;
        this.newRecords = newRecords;
        this.payloadReaders = payloadReaders;
        this.rows = new CheckpointRows(tables, group);
        this.erasures = erasures;
        this.source = source;
        this.room = listener.room();
    }

    /** The open log. Fails if there is none. */
    PartitionLog log() {
        PartitionLog open = log;
        if (open == null) {
            throw new IllegalStateException(groupId() + " has no open log");
        }
        return open;
    }

    private PartitionState state() {
        PartitionState loaded = state;
        if (loaded == null) {
            throw new IllegalStateException(groupId() + " has not loaded its state");
        }
        return loaded;
    }

    // ---- load, store

    @Override
    protected @Nullable EntryId load(EntryLog entries) throws IOException {
        PartitionCheckpoint checkpoint = rows.checkpoint();
        long appliedIndex = checkpoint == null ? -1 : checkpoint.getAppliedIndex();
        ExpectedFrames expected = new LoggedAppends(entries, appliedIndex).expected();
        if (checkpoint == null) {
            state = new PartitionState(PartitionCheckpoint.getDefaultInstance(), rows);
            log = open(PartitionPaths.FIRST_LOG_FOLDER, LogCheckpoint.EMPTY, expected);
            return null;
        }
        restore(checkpoint, open(checkpoint.getLogFolder(), CheckpointRows.toLog(checkpoint), expected));
        paths.deleteAllBut(logFolder);
        rows.deleteAllBut(checkpoint.getRowsGeneration());
        return new EntryId(checkpoint.getAppliedTerm(), checkpoint.getAppliedIndex());
    }

    private void restore(PartitionCheckpoint checkpoint, PartitionLog opened) throws IOException {
        state = new PartitionState(checkpoint, rows);
        restoreMembers(checkpoint.getMembers().asReadOnlyByteBuffer());
        logFolder = checkpoint.getLogFolder();
        payloads.continueAfter(checkpoint.getAppliedIndex());
        log = opened;
        ends.set(opened.nextOffset(), state().stableOffset(opened.nextOffset()));
    }

    private PartitionLog open(String folder, LogCheckpoint checkpoint, ExpectedFrames expected) throws IOException {
        return PartitionLog.open(paths.log(folder), identity, logSettings, checkpoint, expected);
    }

    @Override
    protected Step capture(EntryId appliedUpTo) throws IOException {
        PartitionCheckpoint.Builder checkpoint = PartitionCheckpoint.newBuilder()
                .setAppliedIndex(appliedUpTo.index())
                .setAppliedTerm(appliedUpTo.term())
                .setLogFolder(logFolder);
        ByteBuffer members = members();
        if (members != null) {
            checkpoint.setMembers(ByteString.copyFrom(members.duplicate()));
        }
        CheckpointRows.addLog(checkpoint, log().describe());
        addRecordsEnd(checkpoint);
        Update components = state().capture(checkpoint);
        return () -> {
            log().flushDescribed();
            rows.store(checkpoint.build(), components);
            ask(stored -> {
                stored.checkpointStored();
                return stored;
            });
            log().checkpointStored();
        };
    }

    /** Lets a hibernated replica tell where its records end without opening its files. */
    private void addRecordsEnd(PartitionCheckpoint.Builder checkpoint) throws IOException {
        try {
            long recordsEnd = log().recordsEnd(checkpoint.getNextOffset());
            if (recordsEnd < checkpoint.getNextOffset()) {
                checkpoint.setRecordsEnd(recordsEnd);
            }
        } catch (DamagedLogException e) { // reads report it; the other records stay readable
            LOG.warn("{} cannot find its last record: {}", groupId(), e.getMessage());
        }
    }

    @Override
    protected boolean mayCheckpoint() {
        if (changedBytes() > ReplicaStream.CHANGED_BYTES_URGENT) {
            transfers.stopWaiting();
        }
        return transfers.isIdle(lastApplied().index(), followerEnds());
    }

    @Override
    protected void stopWaitingForPeers() {
        transfers.stopWaiting();
    }

    @Override
    public boolean takesEntries(Supplier<DiskRoom.Entries> entries) {
        return room.takesEntries(groupId(), entries);
    }

    @Override
    public boolean hasRecords(ByteBuffer command) {
        try {
            return CommandBytes.parse(command).getAppend().getBatchesCount() > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- payloads

    @Override
    public CompletableFuture<ByteBuffer> read(EntryId id, ByteBuffer command) {
        try {
            if (!PartitionCommand.parseFrom(command).getAppend().getPayload().isEmpty()) {
                return CompletableFuture.completedFuture(NewEntry.IN_COMMAND);
            }
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
        // A separate thread reads, because the caller may be interrupted, for example when a leader steps down, and an
        // interrupt would close the file.
        CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        payloadReaders.execute(() -> {
            replacing.readLock().lock();
            try {
                result.complete(log().readPayload(frame(id)));
            } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
            } finally {
                replacing.readLock().unlock();
            }
        });
        return result;
    }

    @Override
    public void truncate(long index) {
        payloads.truncate(index);
    }

    @Override
    public PayloadStore payloadStore() {
        return payloads;
    }

    /** The frame with the payload of an entry. */
    static FrameId frame(EntryId id) {
        return new FrameId(id.index(), id.term());
    }

    // ---- apply

    @Override
    public boolean awaitsCommits() {
        return ends.awaitsCommits();
    }

    @Override
    protected void awaitRoom() throws IOException {
        replacing.readLock().lock();
        try {
            log().flushIfFarBehind();
        } finally {
            replacing.readLock().unlock();
        }
    }

    @Override
    protected ByteBuffer execute(EntryId id, ByteBuffer command) throws IOException {
        return execute(id, CommandBytes.parse(command), command);
    }

    @Override
    protected @Nullable ByteBuffer tryExecute(EntryId id, ByteBuffer command) throws IOException {
        PartitionCommand parsed = CommandBytes.parse(command);
        boolean isQuick =
                state().isQuick(parsed) && (parsed.getAppend().getPayload().isEmpty() || log().takesAtOnce(frame(id)));
        return isQuick ? execute(id, parsed, command) : null;
    }

    private ByteBuffer execute(EntryId id, PartitionCommand parsed, ByteBuffer command) throws IOException {
        if (!parsed.getAppend().getPayload().isEmpty()) {
            log().ensureWritten(frame(id), CommandBytes.payload(command));
        }
        PartitionReply reply = state().apply(parsed, frame(id), log());
        long erased =
                parsed.getComponentsCount() == 0 ? -1 : table(StreamTable.TYPE).takeErased();
        if (erased >= 0) {
            erasures.add(groupId(), new OffsetRange(erased, erased + 1));
        }
        // Before the entry counts as applied, so that a read which has waited for the entry finds its records.
        ends.advance(reply.getHighWatermark(), state().stableOffset(reply.getHighWatermark()));
        newRecords.applied(id.term(), parsed.getAppend(), reply);
        return ByteBuffer.wrap(reply.toByteArray());
    }

    /** Applies a recovery as this entry, which no Raft log has, and stores a checkpoint. No group may use the machine. */
    void recover(PartitionAssignment partition, List<OffsetRange> dropped, EntryId id) throws IOException {
        state().recover(partition, dropped, frame(id), log());
        skip(id, null);
        checkpointAnew();
    }

    /** Asks the state a short question, under the state lock. */
    <T> T ask(PartitionState.Question<T> question) throws IOException {
        return locked(() -> question.of(state()));
    }

    /** A component's table, for the questions that its class allows any thread to ask at any time. */
    <T extends ReplicatedTable> T table(TableType<T> type) {
        return state().table(type);
    }

    /** Any thread. The state changes before the log does, so the log is read first. */
    long firstOffset() {
        long localStart = log().startOffset();
        return table(TierTable.TYPE).firstOffset(localStart);
    }

    long changedBytes() {
        return state().changedBytes();
    }

    // ---- compaction

    @Override
    public boolean hasPayloads() {
        return log().nextOffset() > 0;
    }

    @Override
    public long payloadsFrom() {
        return log().payloadsFrom();
    }

    /**
     * Rewrites some segments without the bytes of removed records. Blocks.
     *
     * @param appendedBeforeMs only batches appended before this time are rewritten
     * @param stop called before each piece of about 1 MiB; it may block, and true ends the rewrite
     * @return bytes freed; -1 if there was nothing to rewrite, or if a rewrite is not possible now
     * @throws IOException if the rewrite failed or the replica was closed meanwhile; the log is then unchanged
     */
    long rewrite(long appendedBeforeMs, BooleanSupplier stop) throws IOException {
        PartitionLog before = log();
        Optional<SegmentRewrite> chosen = locked(() -> isBusy() || before != log()
                ? Optional.empty()
                : Optional.ofNullable(before.rewrite(lastApplied().index(), appendedBeforeMs, compactedTo())));
        if (chosen.isEmpty()) {
            return -1;
        }
        SegmentRewrite rewrite = chosen.get();
        AtomicBoolean isTaken = new AtomicBoolean();
        try {
            boolean isDone = rewrite.run(stop);
            return betweenCheckpoints(() -> {
                isTaken.set(isDone && locked(() -> !isBusy() && before == log() && before.replace(rewrite)));
                if (!isTaken.get()) {
                    return -1L;
                }
                checkpointAnew();
                return rewrite.bytesBefore() - rewrite.bytesAfter();
            });
        } finally {
            if (!isTaken.get()) {
                rewrite.discard();
            }
        }
    }

    /**
     * Takes a step to rid the segments of the removed records in a range. Blocks. The other parameters are those of {@link #rewrite}.
     *
     * @param offsets the same object in each step, so that later removals do not prolong the work
     * @return whether the files with these records are deleted
     */
    @SuppressWarnings("ReferenceEquality")
    boolean erase(OffsetRange offsets, long appendedBeforeMs, BooleanSupplier stop) throws IOException {
        PartitionLog open = locked(() -> {
            if (erasing != offsets) {
                erasing = offsets;
                log().erase(offsets);
            }
            return log();
        });
        if (open.isErasing()) {
            rewrite(appendedBeforeMs, stop);
        }
        return !open.isErasing() && checkpoint() != null; // a trimmed segment stays until a checkpoint
    }

    /** Compaction has covered the records below this offset. Any thread; takes no lock. */
    long compactedTo() {
        return state().compaction().getCompactedTo();
    }

    MirrorState mirror() {
        return state().mirror();
    }

    TrimmedGap trimmedGap() {
        return state().trimmedGap();
    }

    SkippedOffsets skipped() {
        return state().skipped();
    }

    /**
     * A rewrite must wait while a replica copies a checkpoint or catches up afterwards, because that replica needs the frames after the
     * checkpoint.
     */
    private boolean isBusy() {
        return released || damage() != null || !mayCheckpoint();
    }

    // ---- checkpoints from and to other replicas

    /** Sends this replica's last checkpoint. Blocks. */
    void sendCheckpoint(FetchCheckpointRequest request, Consumer<FetchCheckpointResponse> part) throws IOException {
        CheckpointTransfers.Outgoing outgoing = betweenCheckpoints(() -> {
            checkpoint(); // the newer, the fewer entries follow
            ensureCheckpoint(request.getMinIndex()); // even if another receiver then has to copy again
            if (rows.checkpoint() == null) {
                throw new DamagedLogException(groupId() + " has lost its checkpoint");
            }
            return transfers.open(request, stored());
        });
        try (outgoing) {
            outgoing.send(part);
        }
    }

    /** Opens the last checkpoint. The caller closes it. */
    StoredCheckpoint stored() throws IOException {
        return betweenCheckpoints(() -> {
            if (released) { // its files may be deleted
                throw new IOException(groupId() + " is closed");
            }
            return StoredCheckpoint.last(paths, identity, rows);
        });
    }

    @Override
    protected Object fetch(int leaderNode, long minIndex) throws IOException {
        long generation = rowsGeneration();
        whileOpen(paths::emptyCopyFolder);
        CheckpointCopy copy = new CheckpointCopy(groupId(), paths.copyFolder(), rows);
        try (copy) {
            do {
                whileOpen(() -> rows.deleteAllBut(generation));
                source.fetch(leaderNode, copy.begin(minIndex), part -> {
                    try {
                        if (!room.takesCopy(groupId(), copy.bytesNeeded(part))) {
                            throw new IOException("the disk of this node has no room for the copy");
                        }
                        whileOpen(() -> copy.take(part));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            } while (copy.end());
        } catch (IOException e) {
            whileOpen(paths::emptyCopyFolder); // the next copy would, but until then the files take room
            throw e;
        }
        return copy;
    }

    @Override
    protected EntryId endOf(Object fetched) {
        PartitionCheckpoint checkpoint = ((CheckpointCopy) fetched).checkpoint();
        return new EntryId(checkpoint.getAppliedTerm(), checkpoint.getAppliedIndex());
    }

    /**
     * Replaces the log and the state by the copied checkpoint. This replica's Raft log may already hold entries that the checkpoint does
     * not include. The payloads of these entries are moved to the new folder before the checkpoint that names the folder is stored. A crash
     * at any point therefore leaves a checkpoint whose folder is complete.
     */
    @Override
    protected EntryId adopt(Object fetched) throws IOException {
        CheckpointCopy received = (CheckpointCopy) fetched;
        long index = received.checkpoint().getAppliedIndex();
        String folder = PartitionPaths.logFolder(index);
        PartitionCheckpoint checkpoint = received.checkpoint().toBuilder()
                .setLogFolder(folder)
                .setRowsGeneration(received.rowsGeneration())
                .build();
        // The copy can be older than the other replica's rewrite, and the journal can have what this replica has never
        // erased.
        if (StreamTable.TYPE
                .loader()
                .load(rows.of(StreamTable.TYPE, received.rowsGeneration()))
                .hasErased()) {
            erasures.add(groupId(), Erasures.anyOffset());
            erasing = null;
        }
        PartitionLog old = log();
        replacing.writeLock().lock();
        try {
            old.flush();
            paths.moveCopyTo(folder);
            DurableDirectory.force(paths.root());
            PartitionLog fresh = open(folder, CheckpointRows.toLog(checkpoint), ExpectedFrames.NONE);
            moveFrames(old, fresh, index);
            switchTo(checkpoint, fresh);
        } finally {
            replacing.writeLock().unlock();
        }
        try {
            old.close();
            paths.deleteAllBut(folder);
            rows.deleteAllBut(received.rowsGeneration());
        } catch (IOException | RuntimeException e) { // the copy is in use, so the caller must learn its index
            LOG.warn("{} keeps files of its earlier log until it is opened again: {}", groupId(), e.toString());
        }
        return new EntryId(checkpoint.getAppliedTerm(), index);
    }

    /** If this fails, disk and memory may have different states, so the replica stops. */
    private void switchTo(PartitionCheckpoint checkpoint, PartitionLog fresh) throws IOException {
        try {
            rows.store(checkpoint, new Update());
            restore(checkpoint, fresh);
        } catch (IOException | RuntimeException e) {
            withdraw(e);
            fresh.close();
            throw e;
        }
    }

    private long rowsGeneration() {
        return locked(() -> state().rowsGeneration());
    }

    private static void moveFrames(PartitionLog from, PartitionLog to, long afterIndex) throws IOException {
        for (FrameId id : from.pendingAfter(afterIndex)) {
            to.writeAhead(id, from.readPayload(id));
        }
        to.flush();
    }

    @Override
    protected void release() throws IOException {
        released = true;
        PartitionLog open = log;
        if (open != null) {
            open.close();
        }
    }
}
