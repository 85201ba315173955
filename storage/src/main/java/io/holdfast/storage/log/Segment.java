package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file of frames with its batch index. Its name has a number, which counts up from 0 along the log, and a generation if it has replaced
 * other segments ({@link SegmentRewrite}).
 *
 * <p>The file starts with a {@link SegmentHeader}. Frames follow without gaps, and never change. Entries that Raft discards stay in the
 * file, but no index entry names them. Removed records stay until the segment is rewritten. One thread at a time writes frames, with Raft's
 * log lock held. The apply thread changes the index and the removed offsets. Any thread can read.
 */
final class Segment implements Closeable {
    static final String DATA_SUFFIX = ".batches";
    static final String INDEX_SUFFIX = ".index";
    static final String REMOVED_SUFFIX = ".removed";
    static final int HEADER_BYTES = SegmentHeader.BYTES;
    /** Aborts alone cause a rewrite when they have removed one in this many records, and trims when they have left no more. */
    private static final int WASTEFUL_PART = 4;

    private final SegmentName name;
    private final long firstIndex;
    /** Frames up to this Raft index may be missing; -1 if none are. */
    private final long rewrittenTo;

    private final Path directory;
    private final GrowingFile data;
    private final BatchIndex index;
    private final SegmentCounts counts = new SegmentCounts(this);
    private volatile long appliedBytes;
    private volatile long baseOffset = -1;
    /** -1 until a batch is added after the segment was opened, unless it has removed records. */
    private volatile long nextOffset = -1;
    /** Null if no record was removed. */
    private volatile @Nullable RemovedOffsets removed;

    /** Whether it must be rewritten, however few records are removed. Only in memory. */
    private volatile boolean isErasing;

    /** A rewrite is due that leaves out the batches before this offset; 0 if none is. Only in memory. */
    private volatile long droppedTo;

    private volatile boolean areNamesFlushed;
    /** Whether the name of the file of removed offsets may not be on disk. */
    private volatile boolean isRemovedNew;

    private Segment(
            SegmentName name,
            long firstIndex,
            long rewrittenTo,
            Path directory,
            FileChannel channel,
            BatchIndex index,
            long size,
            long appliedBytes) {
        this.name = name;
        this.firstIndex = firstIndex;
        this.rewrittenTo = rewrittenTo;
        this.directory = directory;
        this.data = new GrowingFile(name.in(directory, DATA_SUFFIX), channel, size);
        this.index = index;
        this.appliedBytes = appliedBytes;
    }

    /**
     * Creates both files. Their names are durable after the first {@link #force}.
     *
     * @param firstIndex Raft index of the first frame. No frame can have a lower index
     * @param rewrittenTo Raft index up to which frames may be missing; -1 if none are
     */
    static Segment create(Path directory, LogIdentity identity, SegmentName name, long firstIndex, long rewrittenTo)
            throws IOException {
        Path file = name.in(directory, DATA_SUFFIX);
        FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
        GrowingFile.writeFully(channel, new SegmentHeader(identity, firstIndex).encode(), 0);
        BatchIndex index = BatchIndex.create(name.in(directory, INDEX_SUFFIX));
        return new Segment(name, firstIndex, rewrittenTo, directory, channel, index, HEADER_BYTES, HEADER_BYTES);
    }

    /**
     * Opens an existing segment.
     *
     * @param state the segment as the checkpoint describes it; null for a segment that was created after the checkpoint
     * @return null if the file or its header is not on disk, because the power failed before the first flush of the file. If the header is damaged instead, the caller misses
     *     the frames that it needs
     */
    static @Nullable Segment open(
            Path directory, LogIdentity identity, SegmentName name, @Nullable SegmentState state, Access access)
            throws IOException {
        Path file = name.in(directory, DATA_SUFFIX);
        Path indexFile = name.in(directory, INDEX_SUFFIX);
        if (state == null && Files.notExists(file)) {
            return null;
        }
        if (!Files.exists(file) || (state != null && !Files.exists(indexFile))) {
            throw new DamagedLogException(
                    "the checkpoint names " + (Files.exists(file) ? indexFile : file) + " but it is not there");
        }
        FileChannel channel = access.open(file);
        boolean opened = false;
        try {
            long size = channel.size();
            if (size < HEADER_BYTES) {
                if (state != null) {
                    throw new DamagedLogException(file + " lost its header");
                }
                return null;
            }
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
            GrowingFile.readFully(channel, header, 0, file);
            header.flip();
            if (state == null && !SegmentHeader.isIntact(header)) {
                return null;
            }
            long firstIndex = SegmentHeader.decode(header, identity, file).firstIndex();
            long applied = state == null ? HEADER_BYTES : state.appliedBytes();
            if (size < applied) {
                throw new DamagedLogException(file + " has " + size + " bytes, but the checkpoint has " + applied);
            }
            BatchIndex index = Files.exists(indexFile)
                    ? BatchIndex.open(indexFile, state == null ? 0 : state.indexEntries(), access)
                    : BatchIndex.create(indexFile);
            long rewrittenTo = state == null ? -1 : state.rewrittenTo();
            long known = access == Access.WRITE ? size : applied;
            Segment segment = new Segment(name, firstIndex, rewrittenTo, directory, channel, index, known, applied);
            segment.areNamesFlushed = state != null;
            if (index.count() > 0) {
                segment.baseOffset = index.get(0).baseOffset();
            }
            if (state != null && state.removedRanges() > 0) {
                segment.removed =
                        RemovedOffsets.open(name.in(directory, REMOVED_SUFFIX), state.removedRanges(), access);
                segment.nextOffset = segment.nextOffset();
            }
            opened = true;
            return segment;
        } finally {
            if (!opened) {
                channel.close();
            }
        }
    }

    long id() {
        return name.id();
    }

    SegmentName name() {
        return name;
    }

    long rewrittenTo() {
        return rewrittenTo;
    }

    /** Describes the segment for a checkpoint. */
    SegmentState state() {
        RemovedOffsets gone = removed;
        return new SegmentState(
                name.id(),
                name.generation(),
                appliedBytes,
                index.count(),
                gone == null ? 0 : gone.count(),
                rewrittenTo);
    }

    /** Offsets of removed records whose bytes are still in the segment. */
    OffsetSet removed() {
        RemovedOffsets gone = removed;
        return gone == null ? OffsetSet.EMPTY : gone.offsets();
    }

    /** Removes records of this segment. */
    void remove(List<OffsetRange> ranges) throws IOException {
        if (!ranges.isEmpty()) {
            nextOffset = nextOffset();
            RemovedOffsets gone = removed;
            try {
                if (gone == null) {
                    gone = RemovedOffsets.create(name.in(directory, REMOVED_SUFFIX));
                    isRemovedNew = true;
                }
                gone.add(ranges);
            } catch (IOException e) {
                throw FailedWriteException.of(e);
            }
            removed = gone;
        }
    }

    /** Offset after the last record that was appended to this segment; -1 if there is none. */
    long nextOffset() throws IOException {
        long known = nextOffset;
        return known >= 0 || index.count() == 0
                ? known
                : index.get(index.count() - 1).nextOffset();
    }

    /**
     * Whether its removed records are worth a rewrite. After compaction any are, because users rely on it to erase values. Reads no file.
     *
     * @param compactedTo compaction has covered the records below this offset
     */
    boolean isWasteful(long compactedTo) {
        long gone = removed().size();
        return droppedTo > 0
                || (gone > 0
                        && (isErasing
                                || baseOffset < compactedTo
                                || gone >= (double) (nextOffset - baseOffset) / WASTEFUL_PART));
    }

    /**
     * Makes it {@link #isWasteful wasteful} if most of its bytes are trimmed. Returns whether it is.
     *
     * @param start the first offset of the log
     * @param bytesMin fewer trimmed bytes are not worth a rewrite
     */
    boolean dropBefore(long start, long bytesMin) throws IOException {
        if (baseOffset < 0 || start <= baseOffset) {
            return false;
        }
        long trimmed = start >= nextOffset()
                ? appliedBytes
                : index.get(index.lastAtMost(BatchEntry::baseOffset, start)).position();
        if (trimmed >= bytesMin && size() - trimmed <= size() / WASTEFUL_PART) {
            droppedTo = start;
        }
        return droppedTo > 0;
    }

    /** The offset from which a rewrite copies. */
    long keptFrom() {
        return Math.max(droppedTo, baseOffset);
    }

    /** Makes it {@link #isWasteful wasteful} if it has the bytes of a removed record of this range. */
    void erase(OffsetRange range) {
        isErasing |= removed().hasAny(range.from(), range.until());
    }

    boolean isErasing() {
        return isErasing;
    }

    /** The offset after the last record before {@code until} that was not removed; -1 if this segment has none. */
    long recordsEnd(long until) throws IOException {
        OffsetSet gone = removed();
        long first = baseOffset;
        long last = nextOffset();
        long end = Math.min(until, last);
        while (first >= 0 && end > first) {
            // The offsets between the batches of a rewritten segment have no records, and are not in the set.
            long inBatch = end == last
                    ? end
                    : Math.min(
                            end,
                            index.get(index.lastAtMost(BatchEntry::baseOffset, end - 1))
                                    .nextOffset());
            end = gone.endOfOthers(inBatch);
            if (end == inBatch) {
                end = beforeEmptiedBatch(end, gone);
            }
            if (end == inBatch) {
                return end;
            }
        }
        return -1;
    }

    /**
     * The start of the batch that has the offset before {@code end} if none of its records is left; otherwise {@code end}. The set lacks the
     * records that a rewrite has dropped, so only the bytes can tell.
     */
    private long beforeEmptiedBatch(long end, OffsetSet gone) throws IOException {
        if (name().generation() == 0 || gone.isEmpty()) {
            return end;
        }
        BatchEntry batch = index.get(index.lastAtMost(BatchEntry::baseOffset, end - 1));
        boolean isEmptied = gone.hasAny(batch.baseOffset(), batch.nextOffset())
                && BatchReads.read(this, batch.baseOffset(), end, 1, gone, ReadMemory.FRESH)
                        .batches()
                        .isEmpty();
        return isEmptied ? batch.baseOffset() : end;
    }

    /** Lowest Raft index that a frame of this segment can have. */
    long firstIndex() {
        return firstIndex;
    }

    Path file() {
        return data.path();
    }

    SegmentCounts counts() {
        return counts;
    }

    BatchIndex index() {
        return index;
    }

    /** Offset of the first record in this segment; -1 if there is none. */
    long baseOffset() {
        return baseOffset;
    }

    long size() {
        return data.size();
    }

    /** End of the last applied frame. */
    long appliedBytes() {
        return appliedBytes;
    }

    void applied(long end) {
        appliedBytes = Math.max(appliedBytes, end);
    }

    void addEntry(BatchEntry entry, WriteBuffers buffers) throws IOException {
        index.append(entry, buffers);
        nextOffset = entry.nextOffset();
        if (baseOffset < 0) {
            baseOffset = entry.baseOffset();
        }
    }

    /** Appends a frame, which is durable after {@link #force}. Returns the position of its payload. */
    long write(FrameHeader header, ByteBuffer payload, WriteBuffers buffers) throws IOException {
        long at = size();
        data.append(buffers.frames, header.encode(), payload.duplicate());
        return at + FrameHeader.BYTES;
    }

    /** Adds a batch of another segment, in a frame of its own. */
    void addBatch(BatchEntry entry, ByteBuffer batch) throws IOException {
        long at = write(FrameHeader.of(new FrameId(entry.raftIndex(), entry.term()), batch), batch, WriteBuffers.NONE);
        addEntry(entry.at(at, entry.batchBytes(), entry.batchCrc()), WriteBuffers.NONE);
    }

    /** Returns when all that {@link #addBatch} has added is on disk. */
    void complete() throws IOException {
        applied(size());
        force();
        forceIndex();
    }

    void force() throws IOException {
        data.force();
        if (!areNamesFlushed) {
            DurableDirectory.force(directory);
            areNamesFlushed = true;
        }
    }

    /** Flushes the index and the removed offsets. */
    void forceIndex() throws IOException {
        index.force();
        RemovedOffsets gone = removed;
        if (gone != null) {
            gone.force();
            if (isRemovedNew) {
                DurableDirectory.force(directory);
                isRemovedNew = false;
            }
        }
    }

    /** Rewrites bytes in place, so that the next {@link #force} flushes them, too. */
    void writeOnceMore(long from, long to) throws IOException {
        data.writeOnceMore(from, to);
    }

    /** Cuts off everything from this position on. The cut is durable after {@link #force}. */
    void cutTail(long end) throws IOException {
        data.truncate(end);
    }

    /** The frame header at a position; null if there is no complete one. */
    @Nullable
    FrameHeader headerAt(long position) throws IOException {
        if (position + FrameHeader.BYTES > size()) {
            return null;
        }
        FrameHeader header = FrameHeader.decode(read(position, FrameHeader.BYTES));
        return header == null || position + FrameHeader.BYTES + header.length() > size() ? null : header;
    }

    ByteBuffer read(long position, int length) throws IOException {
        return read(position, length, ReadMemory.FRESH);
    }

    ByteBuffer read(long position, int length, ReadMemory memory) throws IOException {
        ByteBuffer bytes = memory.take(length);
        data.read(bytes, position);
        return bytes.flip();
    }

    void delete() throws IOException {
        close();
        name.deleteFiles(directory);
    }

    @Override
    public void close() throws IOException {
        data.close();
        index.close();
        RemovedOffsets gone = removed;
        if (gone != null) {
            gone.close();
        }
    }

    @Override
    public String toString() {
        return file().toString();
    }
}
