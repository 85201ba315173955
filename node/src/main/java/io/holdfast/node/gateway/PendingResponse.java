package io.holdfast.node.gateway;

import io.holdfast.node.request.RequestContext;
import io.holdfast.node.response.ReadAllowance;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.response.ResponseSlot;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The part of the node's memory that a gateway's next response has. Any thread. */
public final class PendingResponse {
    private final ClientSocket socket;
    private final ResponseSlot slot;

    PendingResponse(ClientSocket socket, ResponseSlot slot) {
        this.socket = socket;
        this.slot = slot;
    }

    /** The same context, whose calls reserve memory for this response before they read or lease records. */
    public RequestContext reserving(RequestContext context) {
        return context.withAllowance(slot);
    }

    /** @throws io.holdfast.consensus.Refusal OVERLOADED if there is no memory for a long response that has reserved none */
    public void checkFits(long bytes) {
        if (!slot.tryFit(bytes)) {
            throw ResponseSlot.shortage();
        }
    }

    /** For protocols without such an error: drops a response that does not fit, and makes it again when there is memory. */
    public CompletableFuture<@Nullable ByteBuf> whenFits(Supplier<CompletableFuture<@Nullable ByteBuf>> make) {
        return make.get().thenCompose(first -> {
            if (first == null || slot.tryFit(first.readableBytes())) {
                return CompletableFuture.completedFuture(first);
            }
            int bytes = first.readableBytes();
            first.release();
            return slot.read(bytes, ReadAllowance.WAIT_NANOS_UNLIMITED, socket.closed(), grant -> {
                grant.need(bytes);
                return make.get();
            });
        });
    }

    /** Counts the response until it is written. */
    public void holdUntil(ChannelFuture written, long bytes) {
        Reservation memory = slot.take(bytes);
        if (memory != null) {
            memory.sending(socket.sink());
            written.addListener(done -> memory.close());
        }
    }

    /** Counts the only response until it is sent or the connection has closed. */
    void closeAfter(CompletableFuture<?> sent, long bytes) {
        Reservation memory = slot.take(bytes);
        slot.close();
        if (memory != null) {
            memory.sending(socket.sink());
            CompletableFuture.anyOf(sent, socket.closed()).thenRun(memory::close);
        }
    }
}
