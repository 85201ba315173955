package io.holdfast.protocols.mqtt.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import java.util.HexFormat;

/**
 * Keeps forbidden characters out of the texts of packets. A client may close its connection when a text has a control character or a
 * noncharacter (MQTT 5, 1.5.4), so no publisher can send it one.
 */
final class PacketText {
    private static final HexFormat CODES = HexFormat.of().withUpperCase().withPrefix("%");
    private static final int BYTES_MAX = 65_535;

    private PacketText() {}

    /** Percent-encodes such characters. If the result would not fit into a packet, it has a question mark for each instead. */
    static String encoded(String text) {
        if (isPlain(text)) {
            return text;
        }
        String encoded = replace(text, true);
        return Utf8.encodedLength(encoded) <= BYTES_MAX ? encoded : replace(text, false);
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isDisallowed(text.codePointAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static String replace(String text, boolean withCodes) {
        StringBuilder result = new StringBuilder();
        text.codePoints().forEach(c -> {
            if (isDisallowed(c)) {
                result.append(withCodes ? CODES.formatHex(Character.toString(c).getBytes(UTF_8)) : "?");
            } else {
                result.appendCodePoint(c);
            }
        });
        return result.toString();
    }

    private static boolean isDisallowed(int c) {
        return Character.isISOControl(c) || (c >= 0xFDD0 && c <= 0xFDEF) || (c & 0xFFFE) == 0xFFFE;
    }
}
