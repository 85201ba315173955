package io.holdfast.chaos.awkward;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** A record as every protocol must show it. Bytes are in hexadecimal; null is absent, which differs from empty. */
record Content(String key, String value, List<Attribute> headers, long timestampMs) {
    record Attribute(String name, String value) {}

    /** As the home of the subject stores it. */
    Content withSubject(String subject) {
        List<Attribute> all = new ArrayList<>(headers);
        all.add(new Attribute("holdfast-subject", hex(subject.getBytes(StandardCharsets.UTF_8))));
        return new Content(key, value, all, timestampMs);
    }

    static String hex(byte[] bytes) {
        return bytes == null ? null : HexFormat.of().formatHex(bytes);
    }

    static byte[] bytes(String hex) {
        return hex == null ? null : HexFormat.of().parseHex(hex);
    }
}
