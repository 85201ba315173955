package io.holdfast.protocols.mqtt.wire;

/** An error in an MQTT packet, which ends the connection. It has no stack trace, because it is the client's fault. */
final class MqttError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final ReasonCode code;
    final String detail;

    MqttError(ReasonCode code, String detail) {
        super(detail, null, false, false);
        this.code = code;
        this.detail = detail;
    }

    /** The packet cannot be read. */
    static MqttError malformed(String detail) {
        return new MqttError(ReasonCode.MALFORMED_PACKET, detail);
    }

    /** The packet can be read, but breaks a rule. */
    static MqttError violation(String detail) {
        return new MqttError(ReasonCode.PROTOCOL_ERROR, detail);
    }
}
