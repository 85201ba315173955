package io.holdfast.protocols.jms;

/** How the body of a message is stored. The header has these names in lower case: see docs/formats/messages.md. */
public enum JmsBody {
    /** UTF-8. */
    TEXT,
    /** UTF-8 that AMQP 1.0 has as data with a content type, and not as a value. */
    TEXT_DATA,
    NULL_TEXT,
    BYTES,
    /** Bytes that AMQP 1.0 has as a value, and not as data. */
    BINARY,
    NONE,
    /** A serialized Java object, which a node never reads. */
    OBJECT,
    /** In the encoding of OpenWire, like {@link #STREAM}. */
    MAP,
    STREAM,
    /** The body sections of AMQP 1.0. */
    AMQP;

    /** A larger map or stream reaches the other protocol of JMS as bytes. */
    public static final int CONVERTED_BYTES_MAX = 1 << 20;
}
