package io.holdfast.chaos.awkward;

import java.util.HexFormat;
import java.util.List;

/** A record as every protocol must show it. Bytes are in hexadecimal; null is absent, which differs from empty. */
record Content(String key, String value, List<Attribute> headers, long timestampMs) {
    record Attribute(String name, String value) {}

    static String hex(byte[] bytes) {
        return bytes == null ? null : HexFormat.of().formatHex(bytes);
    }

    static byte[] bytes(String hex) {
        return hex == null ? null : HexFormat.of().parseHex(hex);
    }
}
