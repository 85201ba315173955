package io.holdfast.node.gateway;

/** A gateway whose clients send many small commands, most of which have no response, and get messages unasked. */
public non-sealed interface CommandGateway extends Gateway {
    /** Takes a new connection, on its event loop. */
    CommandConnection.Protocol connected(CommandConnection connection);
}
