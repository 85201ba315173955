package io.holdfast.protocols.nats.headers;

/** Which values of headers a client can read. */
public enum HeaderSupport {
    NONE,
    /** jnats drops its connection at any other byte. */
    ASCII,
    UTF_8
}
