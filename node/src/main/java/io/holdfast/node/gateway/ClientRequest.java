package io.holdfast.node.gateway;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A frame that a client has sent.
 *
 * @param bytes valid only until {@link GatewayConnection.Protocol#receive} returns, unless the protocol retains them
 * @param size of the frame
 * @param response to be completed by the protocol: with null if there is none, with a failure to close the connection. The request uses the
 *     node's memory for requests until then. The connection releases the response, even if it never sends it
 * @param sent completes when the socket has taken the response; never if there is none, or the connection closes before
 */
public record ClientRequest(
        ByteBuf bytes,
        int size,
        CompletableFuture<@Nullable ByteBuf> response,
        CompletableFuture<Void> sent,
        PendingResponse memory) {}
