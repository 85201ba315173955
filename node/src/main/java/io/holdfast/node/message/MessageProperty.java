package io.holdfast.node.message;

/** The properties that a message can have besides its headers, in the order of AMQP. */
public enum MessageProperty {
    CONTENT_TYPE("content-type"),
    CONTENT_ENCODING("content-encoding"),
    /** 0 to 255; 2 asks for a persistent message. It changes nothing: the queue decides. */
    DELIVERY_MODE("delivery-mode"),
    /** 0 to 255. */
    PRIORITY("priority"),
    CORRELATION_ID("correlation-id"),
    REPLY_TO("reply-to"),
    /** The time to live, in milliseconds. */
    EXPIRATION("expiration"),
    MESSAGE_ID("message-id"),
    /** Seconds since 1970. */
    TIMESTAMP("timestamp"),
    TYPE("type"),
    USER_ID("user-id"),
    APP_ID("app-id"),
    CLUSTER_ID("cluster-id");

    private final String label;

    MessageProperty(String label) {
        this.label = label;
    }

    /** Its name for people, and in the headers of a record. */
    public String label() {
        return label;
    }
}
