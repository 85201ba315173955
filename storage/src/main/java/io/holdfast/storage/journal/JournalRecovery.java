package io.holdfast.storage.journal;

import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads a journal after a stop or a crash. A batch is written only after the one before was flushed. So an unreadable batch was incomplete
 * when the process ended if nothing follows it, and is ignored. If something follows, or the batch was sealed, it is damaged.
 *
 * <p>The last batch may be in the page cache only: the process may have ended before the flush, or because it failed. So it is written
 * again.
 */
final class JournalRecovery {
    private final Collection<JournalFile> files;
    private final Journal journal;
    private ByteBuffer bytes = ByteBuffer.allocateDirect(1 << 20);
    /** Sequence of the next batch. */
    private long next;
    /** The last batch, if nothing proves that it was flushed. */
    private @Nullable Unproven last;

    private record Unproven(JournalFile file, long position) {}

    /** @param files in the order of their numbers */
    JournalRecovery(Collection<JournalFile> files, Journal journal) {
        this.files = files;
        this.journal = journal;
    }

    /**
     * Restores the logs of all groups, and returns the sequence of the next batch.
     *
     * @param flushed sequence of a batch that must exist; negative if none is known
     */
    long run(long flushed) throws IOException {
        boolean isFirst = true;
        for (JournalFile file : files) {
            if (isFirst) {
                next = file.firstSequence();
                isFirst = false;
            } else if (file.firstSequence() != next) {
                throw damaged("the files before " + file + " end with batch " + (next - 1) + " instead of "
                        + (file.firstSequence() - 1));
            }
            last = null; // a file is created after everything before it was flushed
            read(file);
        }
        if (flushed >= next) {
            throw damaged("it ends before batch " + next + ", but batch " + flushed + " was flushed");
        }
        if (last != null && readBatch(last.file, last.position)) {
            last.file.write(bytes, last.position);
            last.file.force();
        }
        return next;
    }

    private static DamagedLogException damaged(String what) {
        return new DamagedLogException(
                "the journal is damaged, so this node may have forgotten entries and votes. Start it with an empty"
                        + " data directory, so that it gets new copies: " + what);
    }

    private void read(JournalFile file) throws IOException {
        long position = 0;
        while (readBatch(file, position) && sequence() == next) {
            if (bytes.remaining() == Batch.HEADER_BYTES) {
                last = null; // earlier versions ended a flushed journal with an empty batch
                break;
            }
            last = new Unproven(file, position);
            next++;
            int size = bytes.remaining();
            replay(file, position);
            position = JournalFile.aligned(position + size);
        }
        file.endsAt(position);
        for (long later = position; later < file.size(); later += JournalFile.ALIGNMENT) {
            if (readBatch(file, later) && sequence() > next) {
                throw damaged("batch " + next + " at " + position + " of " + file + " cannot be read, but batch "
                        + sequence() + " follows at " + later);
            }
        }
    }

    private long sequence() {
        return bytes.getLong(12);
    }

    /** Reads a batch from its magic on. Returns false if there is none at this position. */
    private boolean readBatch(JournalFile file, long position) throws IOException {
        bytes.clear().limit(Batch.HEADER_BYTES);
        file.read(bytes, position);
        if (bytes.hasRemaining() || bytes.getInt(0) != Batch.MAGIC) {
            return false;
        }
        int length = bytes.getInt(8);
        if (length < 0 || length > file.size() - position - Batch.HEADER_BYTES) {
            return false;
        }
        if (bytes.capacity() < Batch.HEADER_BYTES + length) {
            bytes = ByteBuffer.allocateDirect(Batch.HEADER_BYTES + length);
        }
        bytes.clear().limit(Batch.HEADER_BYTES + length);
        file.read(bytes, position);
        bytes.flip();
        return bytes.limit() == Batch.HEADER_BYTES + length && bytes.getInt(4) == Batch.checksum(file.salt(), bytes);
    }

    private void replay(JournalFile file, long position) throws IOException {
        ByteBuffer records = bytes.duplicate().position(Batch.HEADER_BYTES);
        while (records.hasRemaining()) {
            int number = records.get();
            Batch.Kind kind = Batch.Kind.of(number);
            if (kind == null) {
                throw new IOException(file + " has a record of kind " + number + ": a newer version has written it");
            }
            UUID group = new UUID(records.getLong(), records.getLong());
            GroupLog log = journal.group(group);
            switch (kind) {
                case ENTRY, ENTRY_WITHOUT_PAYLOAD -> replayEntry(log, kind, records, file, position);
                case TRUNCATE -> log.replayTruncate(records.getLong());
                case RESET -> log.replayReset(records.getLong(), records.getLong());
                case END -> log.replayEnd(records.getLong(), records.getLong());
                case VOTE -> log.replayVote(records.getLong(), name(records));
                case DELETE -> journal.replayDelete(group);
            }
        }
    }

    private static void replayEntry(GroupLog log, Batch.Kind kind, ByteBuffer records, JournalFile file, long position)
            throws DamagedLogException {
        long index = records.getLong();
        long term = records.getLong();
        long previousTerm = records.getLong();
        boolean isMembers = records.get() != 0;
        int length = records.getInt();
        log.replayEntry(
                index,
                term,
                previousTerm,
                isMembers,
                kind == Batch.Kind.ENTRY_WITHOUT_PAYLOAD,
                new EntryIndex.Place(file.number(), position + records.position(), length));
        records.position(records.position() + Batch.CHECKSUM_BYTES + length);
    }

    private static @Nullable String name(ByteBuffer records) {
        short length = records.getShort();
        if (length < 0) {
            return null;
        }
        byte[] name = new byte[length];
        records.get(name);
        return new String(name, StandardCharsets.UTF_8);
    }
}
