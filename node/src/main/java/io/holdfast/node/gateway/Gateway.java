package io.holdfast.node.gateway;

import java.io.Closeable;

/** A protocol that a node serves on a port of its own. The node opens and closes the port. Any thread. */
public sealed interface Gateway extends Closeable permits RequestGateway, CommandGateway, JsonGateway {

    /** The node is about to stop. A protocol that can tell its clients to use another node does so now. Must not block. */
    default void drain() {}

    /** Called when the port has closed. */
    @Override
    default void close() {}
}
