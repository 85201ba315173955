package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files that a checkpoint names, open to verify or copy them. They stay readable if the log deletes them meanwhile. Nothing is taken
 * from the memory of an open log. One thread at a time.
 */
public final class CheckpointFiles implements Closeable {
    private static final int ENTRIES_PER_READ = 1024;
    private static final int READ_BYTES = 1 << 20;

    private final LogIdentity identity;
    private final long startOffset;
    private final List<OpenFile> files = new ArrayList<>();
    private final List<OpenSegment> segments = new ArrayList<>();

    private CheckpointFiles(LogIdentity identity, long startOffset) {
        this.identity = identity;
        this.startOffset = startOffset;
    }

    /** @throws DamagedLogException if a file is missing or too short */
    public static CheckpointFiles open(Path directory, LogIdentity identity, LogCheckpoint checkpoint)
            throws IOException {
        CheckpointFiles opened = new CheckpointFiles(identity, checkpoint.startOffset());
        try {
            for (SegmentState segment : checkpoint.segments()) {
                opened.add(SegmentFiles.of(directory, segment));
            }
            return opened;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    private void add(List<SegmentFiles.Part> parts) throws IOException {
        int first = files.size();
        for (SegmentFiles.Part part : parts) {
            files.add(new OpenFile(part.file(), Access.READ.open(part.file(), part.bytes()), part.bytes()));
        }
        segments.add(new OpenSegment(List.copyOf(files.subList(first, files.size()))));
    }

    /** Oldest first. */
    public List<OpenSegment> segments() {
        return List.copyOf(segments);
    }

    /** The part of a file that belongs to the checkpoint. */
    public static final class OpenFile {
        private final Path path;
        private final FileChannel channel;
        private final long bytes;

        private OpenFile(Path path, FileChannel channel, long bytes) {
            this.path = path;
            this.channel = channel;
            this.bytes = bytes;
        }

        public String name() {
            return path.getFileName().toString();
        }

        public long bytes() {
            return bytes;
        }

        /** Returns fewer bytes only at the end. */
        public ByteBuffer read(long position, int bytesMax) throws IOException {
            ByteBuffer read = ByteBuffer.allocate((int) Math.min(bytesMax, bytes - position));
            GrowingFile.readFully(channel, read, position, path);
            return read.flip();
        }
    }

    /** The files of one segment. */
    public final class OpenSegment {
        private final List<OpenFile> parts;
        private final OpenFile data;
        private final OpenFile index;
        private final @Nullable OpenFile removed;

        private OpenSegment(List<OpenFile> parts) {
            this.parts = parts;
            this.data = parts.get(0);
            this.index = parts.get(1);
            this.removed = parts.size() > 2 ? parts.get(2) : null;
        }

        public List<OpenFile> files() {
            return parts;
        }

        /** The file with the batches. */
        public OpenFile data() {
            return data;
        }

        /**
         * Compares everything that a reader may need with its checksum: header, index, removed offsets and batches.
         *
         * @param fromPosition batches before this position are left out
         * @throws DamagedLogException if something does not match
         */
        public void verify(long fromPosition) throws IOException {
            SegmentHeader.decode(data.read(0, SegmentHeader.BYTES), identity, data.path);
            if (removed != null) {
                RemovedOffsets.readAll(removed.path, removed.channel, removed.bytes / RemovedOffsets.BYTES);
            }
            BatchEntry before = null;
            for (long at = 0; at < index.bytes; at += ENTRIES_PER_READ * BatchEntry.BYTES) {
                ByteBuffer bytes = index.read(at, ENTRIES_PER_READ * BatchEntry.BYTES);
                List<BatchEntry> needed = new ArrayList<>();
                for (int i = 0; i < bytes.limit(); i += BatchEntry.BYTES) {
                    BatchEntry entry = BatchEntry.decode(bytes, i);
                    if (entry == null) {
                        throw new DamagedLogException(index.path + " at " + (at + i) + " does not match its checksum");
                    }
                    entry.checkFollows(before, index.path);
                    before = entry;
                    if (entry.position() >= fromPosition && entry.nextOffset() > startOffset) {
                        needed.add(entry);
                    }
                }
                verifyBatches(needed);
            }
        }

        private void verifyBatches(List<BatchEntry> entries) throws IOException {
            ByteBuffer piece = ByteBuffer.allocate(0);
            long pieceAt = 0;
            for (BatchEntry entry : entries) {
                long end = entry.position() + entry.batchBytes();
                if (end > data.bytes) {
                    throw new DamagedLogException(index.path + " names a batch after the end of its segment");
                }
                if (end > pieceAt + piece.limit()) {
                    pieceAt = entry.position();
                    piece = data.read(pieceAt, Math.max(READ_BYTES, entry.batchBytes()));
                }
                BatchStamp.check(piece.slice((int) (entry.position() - pieceAt), entry.batchBytes()), entry, data.path);
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (OpenFile file : files) {
            file.channel.close();
        }
    }
}
