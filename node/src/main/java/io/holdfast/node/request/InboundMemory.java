package io.holdfast.node.request;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;

/** The memory for connections and requests, which all ports of a node share. A request is an upload until it is complete. */
public record InboundMemory(
        ConnectionMemory connections,
        UploadMemory uploads,
        RequestMemory requests,
        MemoryShare grpcWindows,
        MemoryShare forwarded) {
    /** @param requestBytesMax see {@link RequestMemory} */
    public static InboundMemory of(MemoryBudget budget, long requestBytesMax, UploadFiles files, Timer timer) {
        return new InboundMemory(
                new ConnectionMemory(budget.share(MemoryUse.CONNECTIONS)),
                new UploadMemory(budget.share(MemoryUse.UPLOADS), files, timer),
                new RequestMemory(budget.share(MemoryUse.REQUESTS), requestBytesMax, timer),
                budget.share(MemoryUse.GRPC_WINDOWS),
                budget.share(MemoryUse.FORWARDED));
    }
}
