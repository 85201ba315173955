package io.holdfast.chaos.awkward;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** Values that are legal, and that someone has not thought of. */
final class Awkward {
    private static final List<String> TEXTS = List.of(
            "plain",
            " ",
            "a b",
            "a/b",
            "a:b",
            "a%2Fb",
            "a+b&c=d?e#f",
            "..",
            "müller",
            "日本語",
            "😀",
            "\"quoted\" \\",
            "<b>&amp;</b>",
            "line\nbreak\r\n",
            "\0",
            "\033[31m",
            "\uFEFFmark",
            "\u2028",
            "null",
            "12345678901234567890",
            "{\"id\":",
            "data: x\n\n");
    private static final List<String> TOPICS = List.of("a.b", "A_b-", "-x", "...", "0", "x.dlq", "nul", "records");
    private static final List<Long> TIMES = List.of(
            0L,
            1L,
            1_700_000_000_123L,
            253_402_300_799_999L, // the end of the year 9999
            253_402_300_800_000L,
            1_700_000_000_123_456L, // microseconds
            1_700_000_000_123_456_789L,
            Long.MAX_VALUE,
            -1L,
            -1_001L,
            -62_135_596_800_001L,
            Long.MIN_VALUE);
    private static final List<Duration> DURATIONS = List.of(
            Duration.ofSeconds(1),
            Duration.ofMillis(1_001),
            Duration.ofMillis(86_399_999),
            Duration.ofDays(7),
            Duration.ofMillis(1L << 32),
            Duration.ofDays(365_000));

    private final Random random;
    private int topics;

    Awkward(long seed) {
        random = new Random(seed);
    }

    String text() {
        return random.nextInt(4) == 0 ? one(TEXTS) + one(TEXTS) : one(TEXTS);
    }

    /** A name that no earlier call has returned. */
    String topic() {
        return one(TOPICS) + topics++ + (random.nextInt(4) == 0 ? "y".repeat(200) : one(TOPICS));
    }

    /** Different names: each awkward text, some pairs of them, and the longest name. */
    List<String> groups() {
        Set<String> names = new LinkedHashSet<>(TEXTS);
        Stream.generate(this::text).limit(20).forEach(names::add);
        names.add("ü".repeat(16_383) + "g");
        List<String> shuffled = new ArrayList<>(names);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }

    /** Text to store with an offset. */
    String metadata() {
        return one(List.of("", "語".repeat(4096), text(), text(), text()));
    }

    Settings settings() {
        return new Settings(
                oneOrNull(DURATIONS),
                oneOrNull(List.of(1L, 1_000L, 1_025L, 1L << 31, (1L << 53) - 1)),
                random.nextInt(6) == 0 ? Duration.ZERO : oneOrNull(DURATIONS),
                oneOrNull(List.of(0, 1, 1_000, 1_048_588)),
                random.nextBoolean(),
                random.nextInt(6) == 0 ? Duration.ZERO : oneOrNull(DURATIONS),
                oneOrNull(List.of("1", "010", "9223372036854775807")));
    }

    private <T> T oneOrNull(List<T> choices) {
        return random.nextInt(3) == 0 ? null : one(choices);
    }

    List<Content> records(int count, LongPredicate takesTime) {
        List<Long> times = TIMES.stream().filter(takesTime::test).toList();
        return Stream.generate(() -> new Content(
                        bytes(),
                        bytes(),
                        Stream.generate(() -> new Content.Attribute(random.nextInt(8) == 0 ? "" : text(), bytes()))
                                .limit(random.nextInt(4))
                                .toList(),
                        one(times)))
                .limit(count)
                .toList();
    }

    private String bytes() {
        byte[] noise = new byte[random.nextInt(20)];
        random.nextBytes(noise);
        return switch (random.nextInt(5)) {
            case 0 -> null;
            case 1 -> "";
            case 2 -> Content.hex(noise);
            default -> Content.hex(text().getBytes(UTF_8));
        };
    }

    <T> T one(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
