package io.holdfast.consensus.memory;

import java.util.Locale;

/** The two kinds of memory that the JVM limits. */
public enum MemoryKind {
    HEAP,
    DIRECT;

    /** Its name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
