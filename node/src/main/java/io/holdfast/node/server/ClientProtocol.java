package io.holdfast.node.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;

/**
 * The protocol of a connection, as its first bytes show it. Without TLS, they are the method of a request or the preface of HTTP/2. With TLS,
 * they are a ClientHello (RFC 8446, 4.1.2), in which each client of gRPC offers {@code h2} (RFC 7301).
 */
enum ClientProtocol {
    /** More bytes are needed, at most one TLS record. */
    UNDECIDED,
    HTTP_1,
    /** Also all that is not clearly HTTP/1. */
    GRPC;

    private static final int RECORD_HEADER_BYTES = 5;
    private static final int HANDSHAKE_RECORD = 22;
    /** Type, length, version and random number of a ClientHello. */
    private static final int FIXED_HELLO_BYTES = 38;

    private static final int ALPN_EXTENSION = 16;

    /** Consumes no bytes. */
    static ClientProtocol of(ByteBuf received) {
        ByteBuf in = received.slice();
        if (in.readableBytes() < RECORD_HEADER_BYTES) {
            return UNDECIDED;
        }
        if (in.getByte(0) != HANDSHAKE_RECORD) {
            String start = in.toString(0, 3, US_ASCII);
            return start.chars().allMatch(Character::isUpperCase) && !start.equals("PRI") ? HTTP_1 : GRPC;
        }
        int length = in.skipBytes(RECORD_HEADER_BYTES - Short.BYTES).readUnsignedShort();
        if (in.readableBytes() < length) {
            return UNDECIDED;
        }
        try {
            return offersHttp2(in.readSlice(length)) ? GRPC : HTTP_1;
        } catch (IndexOutOfBoundsException e) { // malformed, or continued in another record
            return GRPC;
        }
    }

    private static boolean offersHttp2(ByteBuf hello) {
        hello.skipBytes(FIXED_HELLO_BYTES);
        hello.skipBytes(hello.readUnsignedByte()); // session id
        hello.skipBytes(hello.readUnsignedShort()); // cipher suites
        hello.skipBytes(hello.readUnsignedByte()); // compression methods
        ByteBuf extensions = hello.readSlice(hello.readUnsignedShort());
        while (extensions.isReadable()) {
            int type = extensions.readUnsignedShort();
            ByteBuf extension = extensions.readSlice(extensions.readUnsignedShort());
            if (type == ALPN_EXTENSION) {
                return hasHttp2(extension.skipBytes(Short.BYTES));
            }
        }
        return false;
    }

    private static boolean hasHttp2(ByteBuf names) {
        while (names.isReadable()) {
            if (names.readSlice(names.readUnsignedByte()).toString(US_ASCII).equals("h2")) {
                return true;
            }
        }
        return false;
    }
}
