package io.holdfast.node;

import io.holdfast.node.config.Setting;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.request.NodeContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds a foreign protocol to a node. Each node creates its own plugins with {@link java.util.ServiceLoader}, starts them in the order of
 * their service file, and stops their parts in reverse order.
 */
public interface ProtocolPlugin {
    /** Its settings {@code listen.NAME-port}. */
    default List<Setting> ports() {
        return List.of();
    }

    /** The Protobuf packages of its gRPC services. Their calls fail with UNAVAILABLE while the node starts. */
    default List<String> grpcPackages() {
        return List.of();
    }

    /** Takes dead letters to exchanges; null if the protocol has none. Called before {@link #start}, because queue groups start first. */
    default @Nullable DeadLetterRoute deadLetterRoute(NodeContext node) {
        return null;
    }

    /** Starts the parts of the protocol, even if its ports are off: clients of other nodes need them. */
    void start(ProtocolHost host);

    /** The node is about to stop, and has told the clients of its gateways. It still stores what they have sent. */
    default void drain() {}
}
