package io.holdfast.protocols.mqtt.wire;

/** A packet that ends its connection. It has no stack trace, because it is the client's fault. */
final class ProtocolError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final ReasonCode code;
    final String detail;

    ProtocolError(ReasonCode code, String detail) {
        super(detail, null, false, false);
        this.code = code;
        this.detail = detail;
    }

    /** The packet cannot be read. */
    static ProtocolError malformed(String detail) {
        return new ProtocolError(ReasonCode.MALFORMED_PACKET, detail);
    }

    /** The packet can be read, but breaks a rule. */
    static ProtocolError violation(String detail) {
        return new ProtocolError(ReasonCode.PROTOCOL_ERROR, detail);
    }
}
