package io.holdfast.protocols.nats;

/** An error in the input of a NATS client, which ends the connection. The message is the text of the {@code -ERR} that the client gets. */
final class NatsProtocolError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final String text;

    NatsProtocolError(String text) {
        super(text, null, false, false);
        this.text = text;
    }
}
