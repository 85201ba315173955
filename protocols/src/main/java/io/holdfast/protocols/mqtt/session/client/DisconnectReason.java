package io.holdfast.protocols.mqtt.session.client;

/** The reasons for which the cluster ends an MQTT connection. */
public enum DisconnectReason {
    /** Another connection has the session now. */
    TAKEN_OVER,
    /** An operator has deleted the session. */
    DELETED,
    /** The user has lost the login, or the permission for a subscription. */
    NOT_PERMITTED,
    /** This node cannot serve the session any longer. The client can resume it. */
    UNAVAILABLE
}
