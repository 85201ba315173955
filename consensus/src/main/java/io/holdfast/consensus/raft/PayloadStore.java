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
    /** An entry with its whole command. */
    record Command(EntryId id, ByteBuffer bytes) {}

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
