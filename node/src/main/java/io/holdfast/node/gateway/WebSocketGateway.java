package io.holdfast.node.gateway;

import java.util.function.Consumer;

/**
 * A running gateway, as the HTTP port sees it.
 *
 * @param serve takes over a connection whose handshake is answered, and whose pipeline has no handlers of HTTP left. On its event loop
 */
public record WebSocketGateway(WebSocketBinding use, Consumer<ClientSocket> serve) {}
