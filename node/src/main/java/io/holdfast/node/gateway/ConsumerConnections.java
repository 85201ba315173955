package io.holdfast.node.gateway;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.message.ConsumerConnection;
import java.util.concurrent.CompletableFuture;

/** Creates the {@link ConsumerConnection} of each connection, which counts its deliveries in the node's memory. Any thread. */
public record ConsumerConnections(MemoryShare unsettled) {
    ConsumerConnection open(ClientSocket socket, OutgoingBytes output) {

        // In a later task, because the gateway may be in the middle of a frame.
        return new ConsumerConnection(
                socket.recipient(),
                socket.sink(),
                () -> CompletableFuture.completedFuture(output)
                        .thenComposeAsync(OutgoingBytes::whenWritten, output::onLoop),
                unsettled);
    }
}
