package io.holdfast.protocols.rabbitmq.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.holdfast.node.gateway.OutgoingBytes;
import java.util.Arrays;
import java.util.List;

/** Writes one frame for a STOMP client. No name and no value can end its line or the frame, even in a version that has no escapes. */
final class StompFrameWriter {
    /** A line feed follows the frame, as in RabbitMQ and ActiveMQ. Some clients wait for it. */
    private static final ByteString END = ByteString.copyFromUtf8("\0\n");

    private final StompVersion version;
    private byte[] bytes = new byte[256];
    private int size;

    StompFrameWriter(String command, StompVersion version) {
        this.version = version;
        add(command);
        add('\n');
    }

    StompFrameWriter header(String name, String value) {
        return header(name, value.getBytes(UTF_8));
    }

    StompFrameWriter header(String name, ByteString value) {
        return header(name, value.toByteArray());
    }

    private StompFrameWriter header(String name, byte[] value) {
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

    byte[] end(ByteString body) {
        endHeaders(body);
        byte[] frame = Arrays.copyOf(bytes, size + body.size() + END.size());
        body.copyTo(frame, size);
        END.copyTo(frame, size + body.size());
        return frame;
    }

    /** Ends the frame, and sends it as a delivery. */
    void deliver(ByteString body, OutgoingBytes output) {
        if (body.size() < OutgoingBytes.SHARED_BYTES_MIN) {
            byte[] frame = end(body);
            output.delivery(frame, frame.length);
        } else {
            endHeaders(body);
            output.delivery(Arrays.copyOf(bytes, size), List.of(body, END));
        }
    }

    private void endHeaders(ByteString body) {
        if (!body.isEmpty()) {
            header("content-length", Integer.toString(body.size()));
        }
        add('\n');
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
