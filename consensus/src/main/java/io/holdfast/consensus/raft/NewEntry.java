package io.holdfast.consensus.raft;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An entry that a leader proposes.
 *
 * @param command what the Raft log keeps
 * @param payload bytes that belong to the entry, but that only the state machine keeps; see {@link GroupMachine#write}. {@link #IN_COMMAND}
 *     if the command includes them, null if the entry has none
 */
public record NewEntry(ByteBuffer command, @Nullable ByteBuffer payload) {
    /** Holds 10 MiB of messages with their encoding. */
    public static final int LARGE_BATCH_BYTES = 11 << 20;

    /** Each engine takes a payload of this size, also if its entries are otherwise smaller. Nodes of feature level 1 do not. */
    public static final int LARGE_PAYLOAD_BYTES = LARGE_BATCH_BYTES + (64 << 10);

    /** Stands for a payload that is part of the command. Empty. */
    public static final ByteBuffer IN_COMMAND = ByteBuffer.allocate(0).asReadOnlyBuffer();
}
