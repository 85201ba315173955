package io.holdfast.consensus.memory;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Divides the memory of a node among its uses. Each share has a guaranteed part, and borrows the rest from a part that is common to all
 * shares of its kind. So one use can have much memory while the others are idle, and cannot stop them. Any thread.
 */
public final class MemoryBudget {
    /** The rest is for the program itself, for short-lived copies, and for the collector. */
    private static final int BUDGET_EIGHTHS = 5;

    private final Map<MemoryKind, Long> sizes;
    private final Map<MemoryUse, MemoryShare> shares = new EnumMap<>(MemoryUse.class);
    private final StateMemory state;

    /**
     * @param heapBytes the JVM's limit, as is {@code directBytes}
     * @param executor runs the tasks of {@link MemoryShare#onShortage}
     */
    public MemoryBudget(long heapBytes, long directBytes, Executor executor) {
        sizes = Map.of(
                MemoryKind.HEAP, heapBytes / 8 * BUDGET_EIGHTHS, MemoryKind.DIRECT, directBytes / 8 * BUDGET_EIGHTHS);
        sizes.forEach((kind, bytes) -> divide(kind, bytes, executor));
        state = new StateMemory(share(MemoryUse.STATE));
    }

    /** For a part that runs without a node. It assumes as much direct memory as heap. */
    public static MemoryBudget ofThisHeap() {
        long bytes = Runtime.getRuntime().maxMemory();
        return new MemoryBudget(bytes, bytes, Runnable::run);
    }

    private void divide(MemoryKind kind, long bytes, Executor executor) {
        List<MemoryUse> uses =
                Stream.of(MemoryUse.values()).filter(use -> use.kind() == kind).toList();
        int commonPercent =
                100 - uses.stream().mapToInt(use -> use.guaranteedPercent).sum();
        CommonMemory common = new CommonMemory(
                bytes * commonPercent / 100,
                () -> uses.forEach(use -> share(use).reclaimIfBorrowing()));
        for (MemoryUse use : uses) {
            shares.put(
                    use,
                    new MemoryShare(
                            common, bytes * use.guaranteedPercent / 100, bytes * use.percentMax / 100, executor));
        }
    }

    public MemoryShare share(MemoryUse use) {
        return Objects.requireNonNull(shares.get(use));
    }

    /** The only user of the share {@link MemoryUse#STATE}. */
    public StateMemory state() {
        return state;
    }

    /** What all shares of a kind may use together. */
    public long bytesMax(MemoryKind kind) {
        return Objects.requireNonNull(sizes.get(kind));
    }
}
