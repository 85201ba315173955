package io.holdfast.node.response;

import io.holdfast.consensus.memory.MemoryShare;
import java.util.concurrent.ForkJoinPool;

/** For tests in which no response waits for memory. */
public final class TestResponses {
    private TestResponses() {}

    public static ResponseBudget ample() {
        return new ResponseBudget(MemoryShare.of(1L << 40), ForkJoinPool.commonPool(), (task, delayNanos) -> {});
    }
}
