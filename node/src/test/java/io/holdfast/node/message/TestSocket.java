package io.holdfast.node.message;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.response.ResponseBudget;
import io.holdfast.node.response.ResponseSink;
import io.holdfast.node.response.TestResponses;
import java.util.concurrent.CompletableFuture;

/** The connection of a consumer, whose client reads until a test stops it. One thread. */
public final class TestSocket implements ResponseSink {
    public final ConsumerConnection connection;
    public boolean isEvicted;
    public long sentBytes;
    private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

    public TestSocket() {
        this(TestResponses.ample(), MemoryShare.of(1L << 30));
    }

    public TestSocket(ResponseBudget responses, MemoryShare unsettled) {
        connection = new ConsumerConnection(responses.recipient(() -> "test"), this, () -> written, unsettled);
    }

    public TestSocket stopReading() {
        written = new CompletableFuture<>();
        return this;
    }

    public void read() {
        written.complete(null);
    }

    @Override
    public long sentBytes() {
        return sentBytes;
    }

    @Override
    public void evict() {
        isEvicted = true;
    }
}
