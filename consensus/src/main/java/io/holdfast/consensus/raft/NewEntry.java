package io.holdfast.consensus.raft;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An entry that a leader proposes.
 *
 * @param command what the Raft log keeps
 * @param payload bytes that belong to the entry, but that only the state machine keeps; see {@link PayloadStore}. {@link #IN_COMMAND}
 *     if the command includes them, null if the entry has none
 */
public record NewEntry(ByteBuffer command, @Nullable ByteBuffer payload) {
    /** Holds a body of 16 MiB with its headers. */
    public static final int LARGE_BATCH_BYTES = 17 << 20;

    /** Room for the headers that nodes add to a message, such as the history of a dead letter. */
    public static final int GROWTH_BYTES_MAX = 64 << 10;

    /** Each engine takes a payload of this size, also if its entries are otherwise smaller. */
    public static final int LARGE_PAYLOAD_BYTES = LARGE_BATCH_BYTES + GROWTH_BYTES_MAX;

    /** Stands for a payload that is part of the command. Empty. */
    public static final ByteBuffer IN_COMMAND = ByteBuffer.allocate(0).asReadOnlyBuffer();
}
