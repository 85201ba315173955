package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the damaged segments of a closed log again, with only their intact batches. Offsets stay as they are. It changes no file that the
 * checkpoint names, so the log is unchanged until the caller stores the new checkpoint. One thread.
 */
public final class LogSalvage {
    private final Path directory;
    private final LogIdentity identity;
    private final LogCheckpoint checkpoint;
    private final long appliedIndex;
    private final List<OffsetRange> lost = new ArrayList<>();
    /** The offset after the last batch that stays. */
    private long keptEnd;
    /** Whether a batch was dropped since that one. */
    private boolean hasDropped;

    /**
     * @param lost in order. The offsets of a range had no other records than the dropped ones
     * @param damaged the files that the new checkpoint does not name any more
     */
    public record Result(LogCheckpoint checkpoint, List<OffsetRange> lost, List<Path> damaged) {}

    /** @param appliedIndex the last Raft entry of the checkpoint */
    public LogSalvage(Path directory, LogIdentity identity, LogCheckpoint checkpoint, long appliedIndex) {
        this.directory = directory;
        this.identity = identity;
        this.checkpoint = checkpoint;
        this.appliedIndex = appliedIndex;
        this.keptEnd = checkpoint.startOffset();
    }

    public Result run() throws IOException {
        DurableDirectory.create(directory);
        List<SegmentState> segments = new ArrayList<>();
        List<Path> damaged = new ArrayList<>();
        for (SegmentState segment : checkpoint.segments()) {
            if (keepIfIntact(segment)) {
                segments.add(segment);
                continue;
            }
            SegmentFiles.of(directory, segment).stream()
                    .map(SegmentFiles.Part::file)
                    .filter(Files::exists)
                    .forEach(damaged::add);
            SegmentState rewritten = rewrite(segment);
            if (rewritten != null) {
                segments.add(rewritten);
            }
        }
        keep(checkpoint.nextOffset(), checkpoint.nextOffset());
        return new Result(
                new LogCheckpoint(checkpoint.startOffset(), checkpoint.nextOffset(), segments), lost, damaged);
    }

    private boolean keepIfIntact(SegmentState state) throws IOException {
        LogCheckpoint alone = new LogCheckpoint(checkpoint.startOffset(), checkpoint.nextOffset(), List.of(state));
        try (CheckpointFiles files = CheckpointFiles.open(directory, identity, alone)) {
            files.segments().get(0).verify(0);
        } catch (DamagedLogException e) {
            return false;
        }
        BatchEntry first = entry(state, 0);
        BatchEntry last = entry(state, state.indexEntries() - 1);
        if (first != null && last != null) {
            keep(first.baseOffset(), last.nextOffset());
        }
        return true;
    }

    private void keep(long from, long until) {
        if (hasDropped && from > keptEnd) {
            lost.add(new OffsetRange(keptEnd, from));
        }
        hasDropped = false;
        keptEnd = Math.max(keptEnd, until);
    }

    /** Null if no batch is left. */
    private @Nullable SegmentState rewrite(SegmentState state) throws IOException {
        SegmentName name = new SegmentName(state.id(), state.generation() + 1);
        name.deleteFiles(directory); // left by an earlier attempt
        List<OffsetRange> removed = removed(state);
        Segment fresh = null;
        try {
            for (long i = 0; i < state.indexEntries(); i++) {
                BatchEntry entry = entry(state, i);
                // Without the removed offsets, aborted and deleted records would return.
                ByteBuffer batch = entry == null || removed == null ? null : batch(state, entry);
                if (entry == null || removed == null || batch == null || entry.nextOffset() <= keptEnd) {
                    hasDropped = true;
                    continue;
                }
                if (fresh == null) {
                    fresh = Segment.create(directory, identity, name, entry.raftIndex(), appliedIndex);
                }
                fresh.addBatch(entry, batch);
                fresh.remove(OffsetRanges.within(removed, entry.baseOffset(), entry.nextOffset()));
                keep(entry.baseOffset(), entry.nextOffset());
            }
            // Without its newest segment, the log would take the damaged file for a later one, and cut it.
            if (fresh == null && mayHaveUnappliedFrames(state)) {
                fresh = Segment.create(directory, identity, name, appliedIndex, appliedIndex);
            }
            if (fresh == null) {
                return null;
            }
            fresh.complete();
            copyUnappliedFrames(state, fresh);
            return fresh.state();
        } finally {
            if (fresh != null) {
                fresh.close();
            }
        }
    }

    private boolean mayHaveUnappliedFrames(SegmentState state) {
        return checkpoint.segments().stream().noneMatch(later -> later.id() > state.id() && later.indexEntries() > 0);
    }

    /** The Raft log has the entries after the checkpoint, but not always their records. It stops at the first frame that is not whole. */
    private void copyUnappliedFrames(SegmentState state, Segment fresh) throws IOException {
        Path file = file(state, Segment.DATA_SUFFIX);
        long position = state.appliedBytes();
        try {
            while (true) {
                FrameHeader header = FrameHeader.decode(read(file, position, FrameHeader.BYTES));
                ByteBuffer payload = header == null ? null : read(file, position + FrameHeader.BYTES, header.length());
                if (header == null || payload == null || Checksums.crc32c(payload.duplicate()) != header.payloadCrc()) {
                    break;
                }
                fresh.write(header, payload, WriteBuffers.NONE);
                position += FrameHeader.BYTES + header.length();
            }
        } catch (DamagedLogException end) {
            // The log's recovery notices if a frame is missing that it needs.
        }
        fresh.force();
    }

    /** Null if they are damaged. */
    private @Nullable List<OffsetRange> removed(SegmentState state) throws IOException {
        if (state.removedRanges() == 0) {
            return List.of();
        }
        Path file = file(state, Segment.REMOVED_SUFFIX);
        try (FileChannel channel = Access.READ.open(file, state.removedRanges() * RemovedOffsets.BYTES)) {
            return RemovedOffsets.readAll(file, channel, state.removedRanges()).ranges();
        } catch (DamagedLogException e) {
            return null;
        }
    }

    /** Null if it is damaged, or the index has no such line. */
    private @Nullable BatchEntry entry(SegmentState state, long line) throws IOException {
        if (line < 0 || line >= state.indexEntries()) {
            return null;
        }
        try {
            return BatchEntry.decode(
                    read(file(state, Segment.INDEX_SUFFIX), line * BatchEntry.BYTES, BatchEntry.BYTES), 0);
        } catch (DamagedLogException e) {
            return null;
        }
    }

    /** Null if it is damaged. */
    private @Nullable ByteBuffer batch(SegmentState state, BatchEntry entry) throws IOException {
        Path file = file(state, Segment.DATA_SUFFIX);
        try {
            ByteBuffer batch = read(file, entry.position(), entry.batchBytes());
            BatchStamp.check(batch, entry, file);
            return batch;
        } catch (DamagedLogException e) {
            return null;
        }
    }

    private Path file(SegmentState state, String suffix) {
        return new SegmentName(state.id(), state.generation()).in(directory, suffix);
    }

    private static ByteBuffer read(Path file, long position, int bytes) throws IOException {
        try (FileChannel channel = Access.READ.open(file, position + bytes)) {
            ByteBuffer read = ByteBuffer.allocate(bytes);
            GrowingFile.readFully(channel, read, position, file);
            return read.flip();
        }
    }
}
