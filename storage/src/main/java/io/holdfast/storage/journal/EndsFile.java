package io.holdfast.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code ends}: the votes and the ends of all logs after one batch. If an earlier batch of the newest file is lost, it shows which
 * logs had nothing there. It is overwritten in place and never flushed; an old, missing or damaged one only shows less. For the writer of
 * the journal.
 */
final class EndsFile {
    private static final Logger LOG = LoggerFactory.getLogger(EndsFile.class);
    private static final String NAME = "ends";
    private static final long SALT = 0;

    private final Path path;
    private final Batch batch = new Batch();
    private final AtomicReference<byte @Nullable []> unwritten = new AtomicReference<>();
    private long storedSequence = -1;

    EndsFile(Path folder) {
        this.path = folder.resolve(NAME);
    }

    /** The content as a batch, with the sequence of the one that it follows. Null if there is no intact one. */
    @Nullable
    ByteBuffer read() {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        } catch (IOException missingOrUnreadable) {
            return null;
        }
        int size = bytes.limit() < Batch.HEADER_BYTES ? -1 : Batch.sizeAt(bytes, 0, bytes.limit());
        return size >= 0 && Batch.checksumAt(bytes, 0) == Batch.checksum(SALT, bytes.limit(size)) ? bytes : null;
    }

    /**
     * @param sequence of the last batch. It is flushed, and the logs have not changed since
     * @param writer runs one write at a time
     */
    void store(long sequence, Collection<GroupLog> logs, Executor writer) {
        if (sequence == storedSequence) {
            return;
        }
        storedSequence = sequence;
        for (GroupLog log : logs) {
            log.writeVote(batch);
            log.writeEnd(batch);
        }
        byte[] bytes = new byte[batch.size()];
        batch.finish(SALT, sequence).get(bytes);
        batch.clear();
        if (unwritten.getAndSet(bytes) == null) {
            writer.execute(this::write);
        }
    }

    private void write() {
        try {
            Files.write(path, unwritten.getAndSet(null), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            LOG.debug("{} stays as it is: {}", path, e.toString());
        }
    }
}
