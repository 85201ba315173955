package io.holdfast.node.gateway.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.util.Arrays;

/** Writes one frame for a client. No name and no value can end its line or the frame, even in a version that has no escapes. */
final class FrameWriter {
    private final StompVersion version;
    private byte[] bytes = new byte[256];
    private int size;

    FrameWriter(String command, StompVersion version) {
        this.version = version;
        add(command);
        add('\n');
    }

    FrameWriter header(String name, String value) {
        return header(name, value.getBytes(UTF_8));
    }

    FrameWriter header(String name, ByteString value) {
        return header(name, value.toByteArray());
    }

    private FrameWriter header(String name, byte[] value) {
        addEscaped(name.getBytes(UTF_8), true);
        add(':');
        addEscaped(value, false);
        add('\n');
        return this;
    }

    private void addEscaped(byte[] text, boolean isName) {
        boolean hasEscapes = version != StompVersion.V1_0;
        for (byte one : text) {
            switch (one) {
                case 0 -> add("%00");
                case '\n' -> add("\\n");
                case '\r' -> add(version == StompVersion.V1_1 ? "\r" : "\\r"); // 1.1 must refuse this escape
                case ':' -> add(hasEscapes || isName ? "\\c" : ":");
                case '\\' -> add(hasEscapes ? "\\\\" : "\\");
                default -> add(one);
            }
        }
    }

    byte[] end() {
        return end(ByteString.EMPTY);
    }

    /** A line feed follows the frame, as in RabbitMQ and ActiveMQ. Some clients wait for it. */
    byte[] end(ByteString body) {
        if (!body.isEmpty()) {
            header("content-length", Integer.toString(body.size()));
        }
        add('\n');
        byte[] frame = Arrays.copyOf(bytes, size + body.size() + 2);
        body.copyTo(frame, size);
        frame[frame.length - 2] = 0;
        frame[frame.length - 1] = '\n';
        return frame;
    }

    private void add(String ascii) {
        for (int i = 0; i < ascii.length(); i++) {
            add(ascii.charAt(i));
        }
    }

    private void add(int octet) {
        if (size == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * size);
        }
        bytes[size++] = (byte) octet;
    }
}
