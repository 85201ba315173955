package io.holdfast.protocols.rabbitmq.stomp;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A frame that a STOMP client has sent. A method throws a {@link StompError} if the header has another form than it expects.
 *
 * @param headers in their order; of those with the same name only the first
 */
record StompFrame(String command, Map<String, ByteString> headers, ByteString body) {
    boolean has(String name) {
        return headers.containsKey(name);
    }

    @Nullable
    String text(String name) {
        ByteString value = headers.get(name);
        if (value == null) {
            return null;
        }
        if (!value.isValidUtf8()) {
            throw StompError.invalidHeader(name, "write it in UTF-8");
        }
        return value.toStringUtf8();
    }

    /** @param title of the error if the header is missing */
    String required(String name, String title) {
        String value = text(name);
        if (value == null) {
            throw StompError.of(title, "\"" + command + "\" must include a '" + name + "' header");
        }
        return value;
    }

    boolean flag(String name, boolean ifAbsent) {
        String value = text(name);
        if (value == null) {
            return ifAbsent;
        }
        // Clients in Python write True and False.
        return switch (Ascii.toLowerCase(value.strip())) {
            case "true" -> true;
            case "false" -> false;
            default -> throw StompError.invalidHeader(name, "write true or false");
        };
    }

    @Nullable
    Long number(String name, long min, long max) {
        String value = text(name);
        if (value == null) {
            return null;
        }
        Long number = Longs.tryParse(value.strip());
        if (number == null || number < min || number > max) {
            String range = max == Long.MAX_VALUE ? "" : " from " + min + " to " + max;
            throw StompError.invalidHeader(name, "write an integer" + range);
        }
        return number;
    }

    /** Clients of version 1.0 may write spaces after the colon of a header. */
    StompFrame trimmed() {
        return new StompFrame(command, Maps.transformValues(headers, StompFrame::trimmed), body);
    }

    private static ByteString trimmed(ByteString value) {
        int start = 0;
        while (start < value.size() && value.byteAt(start) == ' ') {
            start++;
        }
        return value.substring(start);
    }
}
