package io.holdfast.node.gateway;

import java.util.List;

/**
 * How a {@link CommandGateway} is served over WebSocket. The client's messages are a stream of bytes for it. Each frame that it adds to its
 * {@link OutgoingBytes} becomes one message.
 *
 * @param subprotocols by which clients choose the gateway, the preferred one first
 * @param isText whether a frame that is valid UTF-8 goes out as a text message. Such a gateway also gets the clients that name no subprotocol
 */
public record WebSocketBinding(List<String> subprotocols, boolean isText) {}
