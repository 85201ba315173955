package io.holdfast.storage.log;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Bytes that were written and acknowledged cannot be read back. It is never thrown for an incomplete write at the end of a log, which
 * recovery cuts off. The replica must stop. Nothing is deleted because of this.
 */
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedLogException(String message) {
        super(message);
    }

    /** The failure or one of its causes, if that is damage; otherwise null. */
    public static @Nullable DamagedLogException in(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedLogException damage) {
                return damage;
            }
        }
        return null;
    }
}
