package io.holdfast.node;

import io.holdfast.consensus.memory.MemoryBudget;

/** Budgets for tests of single parts. */
public final class TestMemory {
    private TestMemory() {}

    public static MemoryBudget ofDefaultNode() {
        return new MemoryBudget(512L << 20, 2L << 30, Runnable::run);
    }
}
