package io.holdfast.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The limits that {@code limits.txt} names, with their values from the code, and the shares of the memory budget. */
final class LimitsReference {
    private static final Path ROWS = Path.of("src/test/resources/reference/limits.txt");
    private static final Pattern SHARE = Pattern.compile("(?s)\n {4}/\\*\\*(.*?)\\*/\\s+([A-Z_]+)\\(");
    private static final long HEAP_BYTES = 512 << 20;
    private static final long DIRECT_BYTES = 1 << 30;

    private LimitsReference() {}

    static Markdown generate() throws IOException {
        SourceConstants constants = new SourceConstants();
        Markdown page = new Markdown();
        for (String line : Files.readAllLines(ROWS)) {
            if (line.startsWith("## ")) {
                page.paragraph(line).table("what", "limit", "beyond the limit");
            } else if (!line.isBlank() && !line.startsWith("#")) {
                String[] cells = line.split(" \\| ");
                assertThat(cells).as(line).hasSize(3);
                page.row(cells[1], value(cells[0], constants), cells[2]);
            }
        }
        shares(page, Files.readString(constants.source(MemoryUse.class)));
        return page;
    }

    private static String value(String source, SourceConstants constants) {
        for (Setting setting : Setting.values()) {
            if (setting.key().equals(source)) {
                return setting.defaultValue().replaceFirst("(?<=\\d)(?=.iB)", " ") + " (" + Markdown.code(source) + ")";
            }
        }
        return Stream.of(source.split(" to "))
                .map(name -> format(name, constants.value(name.replaceFirst(" .*", ""))))
                .collect(Collectors.joining(" to "));
    }

    /** The name of a constant has its unit. */
    private static String format(String name, Object value) {
        if (value instanceof Pattern pattern) {
            return Markdown.code(pattern.pattern());
        }
        if (value instanceof Duration duration) {
            return time(duration.toMillis());
        }
        long number = ((Number) value).longValue();
        for (String word : name.split("[._ ]")) {
            String text = switch (word) {
                case "BYTES" -> size(number);
                case "MEBIBYTES" -> size(number << 20);
                case "NANOS" -> time(number / 1_000_000);
                case "MS", "MILLIS" -> time(number);
                case "SECONDS" -> time(number * 1000);
                case "CHARACTERS", "CHARS" -> count(number) + " characters";
                default -> "";
            };
            if (!text.isEmpty()) {
                return text;
            }
        }
        return count(number);
    }

    private static String size(long bytes) {
        return inLargestUnit(bytes, List.of("bytes", "KiB", "MiB", "GiB"), 1024, 1024, 1024);
    }

    private static String time(long millis) {
        return inLargestUnit(millis, List.of("ms", "s", "min", "h", "days"), 1000, 60, 60, 24);
    }

    private static String inLargestUnit(long amount, List<String> units, int... factors) {
        int unit = 0;
        while (unit < factors.length && amount % factors[unit] == 0) {
            amount /= factors[unit++];
        }
        return count(amount) + " " + units.get(unit);
    }

    private static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private static void shares(Markdown page, String source) {
        Map<String, String> comments = SHARE.matcher(source)
                .results()
                .collect(Collectors.toMap(
                        found -> found.group(2),
                        found -> found.group(1).replaceAll("[\\s*]+", " ").strip()));
        MemoryBudget budget = new MemoryBudget(HEAP_BYTES, DIRECT_BYTES, Runnable::run);
        page.paragraph("## Memory")
                .table(
                        "share",
                        "holds",
                        "limit with " + size(HEAP_BYTES) + " of heap and " + size(DIRECT_BYTES) + " of direct memory");
        for (MemoryUse use : MemoryUse.values()) {
            assertThat(comments.get(use.name()))
                    .as("the comment of MemoryUse.%s", use)
                    .isNotBlank();
            page.row(
                    Markdown.code(use.label()),
                    comments.get(use.name()),
                    (budget.share(use).bytesMax() >> 20) + " MiB, " + use.kind().label());
        }
    }
}
