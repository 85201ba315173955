package io.holdfast.node.request;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryUse;

/** The memory for what clients send, which all ports of a node share. A request has the first until it is complete, then the second. */
public record InboundMemory(UploadMemory uploads, RequestMemory requests) {
    /** @param requestBytesMax see {@link RequestMemory} */
    public static InboundMemory of(MemoryBudget budget, long requestBytesMax, Timer timer) {
        return new InboundMemory(
                new UploadMemory(budget.share(MemoryUse.UPLOADS), timer),
                new RequestMemory(budget.share(MemoryUse.REQUESTS), requestBytesMax, timer));
    }
}
