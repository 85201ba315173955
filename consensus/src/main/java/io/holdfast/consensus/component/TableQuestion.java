package io.holdfast.consensus.component;

import java.io.IOException;

/** Reads from a table without changing it. */
@FunctionalInterface
public interface TableQuestion<T extends ReplicatedTable, A> {
    A of(T table) throws IOException;
}
