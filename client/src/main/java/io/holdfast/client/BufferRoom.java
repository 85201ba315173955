package io.holdfast.client;

/**
 * Limits the bytes of records that a server sends before the application takes them. The server subtracts what it sends. It gets new credit
 * when an eighth of the buffer is free again. Thread-safe.
 */
final class BufferRoom {
    private final long bytesMax;
    private long held;
    /** Free bytes that the server does not know of. Below 0 if it has sent more than there was room for. */
    private long untold;

    BufferRoom(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    synchronized void add(long bytes) {
        held += bytes;
    }

    /** Returns the credit to send to the server now; 0 for none. */
    synchronized long remove(long bytes) {
        held -= bytes;
        untold += bytes;
        if (untold < bytesMax / 8) {
            return 0;
        }
        long told = untold;
        untold = 0;
        return told;
    }

    /** Whether the server may have no credit. */
    synchronized boolean isNearlyFull() {
        return held + untold >= bytesMax;
    }

    /** Returns the credit for a new stream. It is at least 1, because 0 would mean no limit. */
    synchronized long tellAgain() {
        long told = Math.max(1, bytesMax - held);
        untold = bytesMax - held - told;
        return told;
    }
}
