package io.holdfast.node.gateway;

/** A gateway whose clients send requests, and get one response to each. */
public non-sealed interface RequestGateway extends Gateway {
    /** Takes a new connection, on its event loop. */
    GatewayConnection.Protocol connected(GatewayConnection connection);
}
