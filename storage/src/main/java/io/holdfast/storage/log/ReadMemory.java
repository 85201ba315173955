package io.holdfast.storage.log;

import java.nio.ByteBuffer;

/** Provides the memory that a slice is read into. */
@FunctionalInterface
public interface ReadMemory {
    /** New memory for each slice, which the caller can keep. */
    ReadMemory FRESH = ByteBuffer::allocate;

    /** A read takes at most this much more than its batches have, for the bytes between them. */
    int SPARE_BYTES = 64 << 10;

    /** A buffer inside or outside the heap, with position 0 and this many bytes. Its content is undefined. */
    ByteBuffer take(int bytes);

    /** Learns the size of the batches before they are read. An exception prevents the read. */
    default void admit(int batchBytes) {}
}
