package io.holdfast.cli.backup;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.RecordBatch;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * All records of one partition in a range of offsets, in a file that never changes. Its name gives the range: {@code FIRST-END.batches}.
 * The format is in docs/formats/backup.md.
 *
 * @param end offset after the last record
 */
record BatchFile(BackupStore store, String name, long first, long end) {
    /** Digits of any script, because version 0.1.0 wrote those of its locale. */
    private static final Pattern NAME = Pattern.compile("(\\p{Nd}{20})-(\\p{Nd}{20})\\.batches");

    private static final byte[] MAGIC = "HOLDFAST BATCHES 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int FRAME_BYTES = 28;
    private static final int BATCH_BYTES_MAX = 64 << 20;

    /**
     * A batch with its first offset and append time, or a range of offsets whose records are deleted.
     *
     * @param records number of offsets
     * @param batch empty if the records are deleted
     */
    record Frame(long firstOffset, int records, long appendMs, ByteBuffer batch) {
        static Frame gap(long from, long until) {
            return new Frame(from, (int) Math.min(Integer.MAX_VALUE, until - from), 0, ByteBuffer.allocate(0));
        }

        /** The offset after its last one. */
        long end() {
            return firstOffset + records;
        }

        boolean isGap() {
            return !batch.hasRemaining();
        }

        /** Number of records in the batch. */
        int recordCount() {
            return isGap() ? 0 : new RecordBatch(batch.duplicate()).recordCount();
        }

        /** The part from one offset to before the other. */
        Frame between(long from, long until) throws IOException {
            long begin = Math.max(from, firstOffset);
            long stop = Math.min(until, firstOffset + records);
            if (stop - begin == records) {
                return this;
            }
            return keeping(begin, stop, offset -> true);
        }

        Frame without(RangeSet<Long> offsets) throws IOException {
            return offsets.intersects(Range.closedOpen(firstOffset, end()))
                    ? keeping(firstOffset, end(), offset -> !offsets.contains(offset))
                    : this;
        }

        private Frame keeping(long begin, long stop, LongPredicate isKept) throws IOException {
            if (isGap()) {
                return gap(begin, stop);
            }
            try {
                ByteBuffer part = new RecordBatch(batch.duplicate())
                        .keeping(
                                (int) (begin - firstOffset),
                                (int) (stop - firstOffset),
                                delta -> isKept.test(firstOffset + delta),
                                RecordBatch.PLAIN_BYTES_MAX);
                return part == null ? gap(begin, stop) : new Frame(begin, (int) (stop - begin), appendMs, part);
            } catch (InvalidBatchException e) {
                throw new IOException("the batch at offset " + firstOffset + " is not valid", e);
            }
        }
    }

    /** Files of a partition, by offset. */
    static List<BatchFile> in(BackupStore store, String folder) throws IOException {
        return store.list(folder).stream()
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .map(name -> new BatchFile(
                        store, folder + name.group(), Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                .sorted(Comparator.comparingLong(BatchFile::first))
                .toList();
    }

    /** The name of any file without the end offset, which is not known when a file of records is begun. */
    static String withoutEnd(String name) {
        return NAME.matcher(name).replaceFirst("$1");
    }

    // ---- writing

    /** Writes a file. It exists, complete and on disk, only after {@link #finish}. */
    static final class Writer implements Closeable {
        private final BackupStore store;
        private final String folder;
        private final Path temporary;
        private final WritableByteChannel channel;
        private final long first;
        private long next;
        private long size;
        private long records;

        Writer(BackupStore store, String folder, long first) throws IOException {
            this.store = store;
            this.folder = folder;
            this.first = first;
            this.next = first;
            this.temporary = store.scratch(folder);
            channel = Channels.newChannel(
                    new BufferedOutputStream(store.write(temporary, folder + fileName()), BUFFER_BYTES));
            write(ByteBuffer.wrap(MAGIC));
        }

        void add(Frame frame) throws IOException {
            if (frame.firstOffset != next) {
                throw new IOException("offset " + next + " is next, not " + frame.firstOffset);
            }
            ByteBuffer batch = frame.batch.duplicate();
            ByteBuffer header = ByteBuffer.allocate(FRAME_BYTES)
                    .putInt(batch.remaining())
                    .putInt(frame.records)
                    .putLong(frame.firstOffset)
                    .putLong(frame.appendMs);
            header.putInt(crc(header, batch)).flip();
            write(header);
            write(batch);
            next += frame.records;
            records += frame.recordCount();
        }

        /** Number of records written so far. */
        long records() {
            return records;
        }

        private void write(ByteBuffer bytes) throws IOException {
            while (bytes.hasRemaining()) {
                size += channel.write(bytes);
            }
        }

        long size() {
            return size;
        }

        void finish() throws IOException {
            channel.close();
            store.put(temporary, folder + fileName());
        }

        private String fileName() {
            return String.format(Locale.ROOT, "%020d-%020d.batches", first, next);
        }

        @Override
        public void close() throws IOException {
            try {
                channel.close();
            } finally {
                Files.deleteIfExists(temporary);
            }
        }
    }

    /** Checksum of the header's first 24 bytes and the batch. */
    private static int crc(ByteBuffer header, ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(header.duplicate().position(0).limit(FRAME_BYTES - 4));
        crc.update(batch.duplicate());
        return (int) crc.getValue();
    }

    // ---- reading

    /** Reads the whole file and checks it. */
    void check(RecordProgress progress) throws IOException {
        try (Reader reader = open()) {
            for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                progress.add(frame.recordCount(), frame.batch.remaining());
            }
        }
    }

    boolean hasRecordsFrom(long offset) throws IOException {
        try (Reader reader = open()) {
            for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                if (frame.end() > offset && !frame.isGap()) {
                    return true;
                }
            }
        }
        return false;
    }

    Reader open() throws IOException {
        return new Reader();
    }

    /** Reads a file. Checks every byte against a checksum, and every offset against the one before. */
    final class Reader implements Closeable {
        private final DataInputStream in;
        private long next = first;

        private Reader() throws IOException {
            in = new DataInputStream(new BufferedInputStream(store.open(name), BUFFER_BYTES));
            byte[] magic = in.readNBytes(MAGIC.length);
            if (!Arrays.equals(magic, MAGIC)) {
                in.close();
                throw bad("it does not start like a file of batches", null);
            }
        }

        /** Null at the end. */
        @Nullable
        Frame next() throws IOException {
            if (next == end) {
                if (in.read() >= 0) {
                    throw bad("it has data after its last record", null);
                }
                return null;
            }
            try {
                ByteBuffer header = ByteBuffer.wrap(in.readNBytes(FRAME_BYTES));
                if (header.remaining() < FRAME_BYTES) {
                    throw new EOFException();
                }
                int length = header.getInt();
                int records = header.getInt();
                long firstOffset = header.getLong();
                long appendMs = header.getLong();
                int expected = header.getInt();
                if (length < 0 || length > BATCH_BYTES_MAX) {
                    throw bad("the batch after offset " + next + " does not match its checksum", null);
                }
                ByteBuffer batch = ByteBuffer.allocate(length);
                in.readFully(batch.array());
                if (crc(header, batch) != expected) {
                    throw bad("the batch after offset " + next + " does not match its checksum", null);
                }
                Frame frame = new Frame(firstOffset, records, appendMs, batch);
                if (firstOffset != next || records != offsets(frame) || records < 1 || records > end - next) {
                    throw bad("offset " + next + " is missing", null);
                }
                next += records;
                return frame;
            } catch (EOFException e) {
                throw bad("it ends at offset " + next, e);
            } catch (InvalidBatchException e) {
                throw bad("the batch after offset " + next + " is not valid", e);
            }
        }

        private static int offsets(Frame frame) throws InvalidBatchException {
            if (frame.isGap()) {
                return frame.records;
            }
            RecordBatch checked = new RecordBatch(frame.batch.duplicate());
            checked.verify();
            return checked.offsetCount();
        }

        private IOException bad(String what, @Nullable Exception cause) {
            return new IOException(name + " is damaged: " + what, cause);
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
