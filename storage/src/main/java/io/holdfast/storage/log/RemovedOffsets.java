package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Offsets of removed records whose bytes are still in the segment: a file of ranges, which is in memory as
 * an {@link OffsetSet} until the segment is rewritten without them (docs/formats/segment.md).
 *
 * <pre>
 *  0  uint64  first offset
 *  8  uint32  number of offsets
 * 12  uint32  CRC32C of bytes 0 to 11
 * </pre>
 *
 * <p>Only the apply thread adds ranges; any thread can read. After a crash the file is cut to the checkpoint's count, and
 * grows again when the Raft log is applied.
 */
final class RemovedOffsets implements Closeable {
    static final int BYTES = 16;
    private static final int CRC_AT = 12;

    /** Limit of a range in the file. Longer ranges are split. */
    private static final int RANGE_OFFSETS_MAX = Integer.MAX_VALUE;

    private static final int RANGES_PER_READ = 1 << 16;

    private final Path file;
    private final FileChannel channel;

    private volatile long count;
    private volatile OffsetSet offsets = OffsetSet.EMPTY;

    private RemovedOffsets(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** Creates an empty file. Replaces an existing one, because no checkpoint names it. */
    static RemovedOffsets create(Path file) throws IOException {
        FileChannel channel = FileChannel.open(
                file,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        return new RemovedOffsets(file, channel);
    }

    /** Opens the file with the ranges that a checkpoint covers. */
    static RemovedOffsets open(Path file, long count, Access access) throws IOException {
        FileChannel channel = access.open(file, count * BYTES);
        boolean opened = false;
        try {
            RemovedOffsets removed = new RemovedOffsets(file, channel);
            removed.load(count);
            opened = true;
            return removed;
        } finally {
            if (!opened) {
                channel.close();
            }
        }
    }

    private void load(long ranges) throws IOException {
        offsets = readAll(file, channel, ranges);
        count = ranges;
    }

    /** Reads the first ranges of a file, and compares them with their checksums. */
    static OffsetSet readAll(Path file, FileChannel channel, long ranges) throws IOException {
        OffsetSet loaded = OffsetSet.EMPTY;
        for (long from = 0; from < ranges; from += RANGES_PER_READ) {
            loaded = loaded.with(read(file, channel, from, (int) Math.min(RANGES_PER_READ, ranges - from)));
        }
        return loaded;
    }

    private static OffsetSet read(Path file, FileChannel channel, long firstRange, int ranges) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(ranges * BYTES);
        GrowingFile.readFully(channel, bytes, firstRange * BYTES, file);
        List<OffsetRange> read = new ArrayList<>(ranges);
        for (int at = 0; at < bytes.capacity(); at += BYTES) {
            if (Checksums.crc32c(bytes.slice(at, CRC_AT)) != bytes.getInt(at + CRC_AT)) {
                throw new DamagedLogException(
                        file + " at " + (firstRange * BYTES + at) + " does not match its checksum");
            }
            long from = bytes.getLong(at);
            read.add(new OffsetRange(from, from + bytes.getInt(at + 8)));
        }
        read.sort(Comparator.comparing(OffsetRange::from));
        return OffsetSet.of(read);
    }

    /** Adds ordered ranges of this segment. They are durable after {@link #force}. */
    void add(List<OffsetRange> ranges) throws IOException {
        List<OffsetRange> parts = new ArrayList<>(ranges.size());
        for (OffsetRange range : ranges) {
            long from = range.from();
            while (range.until() - from > RANGE_OFFSETS_MAX) {
                parts.add(new OffsetRange(from, from + RANGE_OFFSETS_MAX));
                from += RANGE_OFFSETS_MAX;
            }
            parts.add(new OffsetRange(from, range.until()));
        }
        write(parts);
        offsets = offsets.with(OffsetSet.of(ranges));
    }

    private void write(List<OffsetRange> ranges) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(ranges.size() * BYTES);
        for (OffsetRange range : ranges) {
            int at = out.position();
            out.putLong(range.from()).putInt((int) (range.until() - range.from()));
            out.putInt(Checksums.crc32c(out.slice(at, CRC_AT)));
        }
        out.flip();
        GrowingFile.writeFully(channel, out, count * BYTES);
        count += ranges.size();
    }

    long count() {
        return count;
    }

    Path file() {
        return file;
    }

    /** Offsets of the records that are removed now. */
    OffsetSet offsets() {
        return offsets;
    }

    void force() throws IOException {
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
