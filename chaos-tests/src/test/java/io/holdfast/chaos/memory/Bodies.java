package io.holdfast.chaos.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Base64;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Texts of messages. Each differs from all others, and compression saves little. Any thread. */
final class Bodies {
    /** Three times three bytes, so Base64 always encodes it in the same way. */
    private static final String BEGINNING = "Payload__";

    private static final String ENCODED_BEGINNING = Base64.getEncoder().encodeToString(BEGINNING.getBytes(ISO_8859_1));
    private static final AtomicLong NUMBERS = new AtomicLong();

    private Bodies() {}

    static String next(int bytes) {
        long number = NUMBERS.incrementAndGet();
        byte[] random = new byte[bytes / 4 * 3];
        new SplittableRandom(number).nextBytes(random);
        return (BEGINNING + number + "_" + Base64.getUrlEncoder().encodeToString(random)).substring(0, bytes);
    }

    /** Whether a body begins in these bytes of any protocol. */
    static boolean beginsIn(String received) {
        return received.contains(BEGINNING) || received.contains(ENCODED_BEGINNING);
    }
}
