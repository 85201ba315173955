package io.holdfast.consensus.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the payloads of commands for a {@link GroupMachine}, so that a Raft log need not keep them too. The machine applies a command without
 * its payload if the payload was stored here. Any thread; one at a time stores and truncates.
 */
public interface PayloadStore {
    /**
     * The smallest payload that is written once, here and not in a journal too. The further flush of a growing file takes about 0.27 ms, and so
     * does writing this many bytes to the journal.
     */
    int WRITTEN_ONCE_BYTES_MIN = 128 << 10;

    /**
     * An entry with its command and its payload.
     *
     * @param beside the payload; empty if the command includes it
     */
    record Command(EntryId id, ByteBuffer bytes, ByteBuffer beside) {
        public Command(EntryId id, ByteBuffer bytes) {
            this(id, bytes, NewEntry.IN_COMMAND);
        }
    }

    /** The command without its payload; null if the payload has fewer than so many bytes. Uses no disk. */
    @Nullable
    ByteBuffer withoutPayload(ByteBuffer command, int payloadBytesMin);

    /**
     * Stores the payloads of these entries, and returns when they are on disk.
     *
     * @param commands in the order of the log. Each earlier entry was applied, or passed to this method
     */
    void store(List<Command> commands) throws IOException;

    /** Forgets the payloads from this index on. The Raft log on disk must not have these entries any more. */
    void truncate(long index);

    /**
     * The whole command, for another replica. The calling thread must not be interrupted.
     *
     * @throws io.holdfast.storage.log.PayloadGoneException if the records were trimmed or compacted. A checkpoint then has the entry
     */
    ByteBuffer withPayload(EntryId id, ByteBuffer command) throws IOException;
}
