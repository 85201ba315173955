package io.holdfast.storage.tier;

import com.google.common.io.ByteSource;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.log.LogSlice;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * An object in a local file, ready for its upload. The file lets the upload finish even if the log is trimmed meanwhile.
 *
 * @param untilOffset it has all records from the offset at which it was begun to before this one
 * @param index its place in the object
 * @param recordsEnd the offset after its last batch; like the append times, 0 if it has none
 */
public record ObjectFile(
        Path file,
        long untilOffset,
        ObjectRange index,
        long records,
        long recordsEnd,
        long firstAppendMs,
        long lastAppendMs,
        long maxTimestampMs) {
    /** With its table, a piece then fits into 1 MiB, which is a region of small heaps and the size of most reads. */
    private static final int PIECE_BYTES = 960 << 10;

    private static final int COMPARED_BYTES = 256 << 10;

    /** Reads like {@link io.holdfast.storage.log.PartitionLog#read}, but skips trimmed records. */
    public interface Source {
        LogSlice read(long offset, long untilOffset, int bytesMax) throws IOException;
    }

    /**
     * Writes the whole batches from an offset on, until the file has about this size or the next batch ends after {@code limit}.
     *
     * @param file must be empty. It is not truncated, because ext4 would then write it to the disk when it is closed
     */
    public static ObjectFile write(Path file, String name, Source log, long from, long limit, long bytes)
            throws IOException {
        List<ObjectIndex.Entry> pieces = new ArrayList<>();
        long until = from;
        long records = 0;
        BatchEntry first = null;
        BatchEntry last = null;
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
            append(out, name, ObjectIndex.MAGIC.duplicate());
            while (until < limit && out.position() < bytes) {
                LogSlice slice = before(limit, log.read(until, limit, (int) Math.min(bytes, PIECE_BYTES)), until);
                if (slice.nextOffset() <= until) {
                    break;
                }
                until = slice.nextOffset();
                if (slice.batches().isEmpty()) {
                    continue;
                }
                long maxTimestampMs = Long.MIN_VALUE;
                for (LogSlice.Part part : slice.parts()) {
                    RecordBatch batch = new RecordBatch(part.bytes());
                    records += recordsFrom(batch, from);
                    maxTimestampMs = Math.max(maxTimestampMs, batch.largestTimestampMs());
                }
                BatchEntry head = slice.batches().get(0);
                first = first == null ? head : first;
                last = slice.batches().get(slice.batches().size() - 1);
                ObjectRange range = append(out, name, ObjectPiece.encode(slice));
                pieces.add(new ObjectIndex.Entry(range, head.baseOffset(), last.appendMs(), maxTimestampMs));
            }
            return new ObjectFile(
                    file,
                    until,
                    append(out, name, new ObjectIndex(pieces).encode()),
                    records,
                    last == null ? 0 : last.nextOffset(),
                    first == null ? 0 : first.appendMs(),
                    last == null ? 0 : last.appendMs(),
                    pieces.stream()
                            .mapToLong(ObjectIndex.Entry::maxTimestampMs)
                            .max()
                            .orElse(Long.MIN_VALUE));
        }
    }

    /** Leaves out a last batch that has offsets from the limit on. */
    private static LogSlice before(long limit, LogSlice slice, long from) {
        if (slice.nextOffset() <= limit) {
            return slice;
        }
        List<BatchEntry> whole = slice.batches().stream()
                .filter(batch -> batch.nextOffset() <= limit)
                .toList();
        int bytes = whole.stream().mapToInt(BatchEntry::batchBytes).sum();
        return new LogSlice(
                whole,
                slice.bytes().slice(slice.bytes().position(), bytes),
                whole.isEmpty() ? from : whole.get(whole.size() - 1).nextOffset());
    }

    /** A trim can have deleted the first records of a batch. */
    private static int recordsFrom(RecordBatch batch, long offset) {
        if (batch.baseOffset() >= offset) {
            return batch.recordCount();
        }
        AtomicInteger records = new AtomicInteger();
        int first = (int) (offset - batch.baseOffset());
        batch.forEachStored(first, delta -> delta >= first, (delta, record) -> records.incrementAndGet());
        return records.get();
    }

    private static ObjectRange append(FileChannel out, String name, ByteBuffer bytes) throws IOException {
        ObjectRange range =
                new ObjectRange(name, out.position(), bytes.remaining(), Checksums.crc32c(bytes.duplicate()));
        while (bytes.hasRemaining()) {
            out.write(bytes);
        }
        return range;
    }

    public long bytes() {
        return index.position() + index.bytes();
    }

    /**
     * Stores the object, reads it back, and compares it with the file.
     *
     * @param pace gets the size of each part that is read from the file, and may wait
     */
    public void upload(ObjectStore store, IntConsumer pace) throws IOException {
        ByteSource content = new PacedFile(file, bytes(), pace);
        store.put(index.name(), content);
        byte[] written = new byte[COMPARED_BYTES];
        byte[] stored = new byte[COMPARED_BYTES];
        try (InputStream local = content.openStream();
                InputStream remote = store.read(index.name(), 0, bytes())) {
            int length;
            while ((length = local.readNBytes(written, 0, COMPARED_BYTES)) > 0) {
                if (!Arrays.equals(written, 0, length, stored, 0, remote.readNBytes(stored, 0, length))) {
                    throw new DamagedObjectException(store, index.name(), "differs from what was uploaded");
                }
            }
        } catch (NoSuchFileException e) {
            throw new DamagedObjectException(store, index.name(), "is missing after its upload");
        }
    }
}
