package io.holdfast.node.gateway;

import io.holdfast.node.config.Setting;
import java.io.Closeable;
import java.util.function.Function;

/** A protocol that a node serves on a port of its own. The node opens and closes the port. Any thread. */
public sealed interface Gateway extends Closeable permits RequestGateway, CommandGateway {
    /**
     * All that a node knows of a gateway before it starts.
     *
     * @param port its setting {@code listen.NAME-port}, which also gives the gateway its name. Port 0 turns the gateway off
     */
    record Registration(Setting port, Function<GatewayContext, Gateway> start) {}

    /** The node is about to stop. A protocol that can tell its clients to use another node does so now. Must not block. */
    default void drain() {}

    /** Called when the port has closed. */
    @Override
    default void close() {}
}
