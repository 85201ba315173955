package io.holdfast.consensus.component;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads from a table without changing it. */
@FunctionalInterface
public interface TableQuestion<T extends ReplicatedTable, A extends @Nullable Object> {
    A of(T table) throws IOException;
}
