package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Repeats a call of {@code write} that the disk refuses, for a short time. If another program has filled the disk, the node frees its reserve
 * meanwhile. A refused call has written nothing, so a repeat is safe. That does not hold for a flush, which must never be repeated. Java tells
 * a full disk from other errors only by a translated message, so all errors are repeated.
 */
public final class PatientWrite {
    private static final int TRIES_MAX = 100;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** One call of a channel's {@code write}. */
    public interface Call {
        long write() throws IOException;
    }

    private PatientWrite() {}

    /** Returns the number of bytes written. */
    public static long of(Call call) throws IOException {
        for (int tries = 1; ; tries++) {
            try {
                return call.write();
            } catch (IOException e) {
                if (e instanceof ClosedChannelException || tries == TRIES_MAX) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }
}
