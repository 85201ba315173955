package io.holdfast.cli.consumer;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.holdfast.client.Position;
import io.holdfast.client.SeekTarget;
import io.holdfast.node.config.Numbers;
import io.holdfast.record.Truncation;
import io.holdfast.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Offsets in a file, with lines of the form TOPIC PARTITION OFFSET. Ignores empty lines, and lines that start with #. */
final class SeekFile {
    private static final int MEBIBYTES_MAX = 4;

    private SeekFile() {}

    /** @throws IOException also if a line has another form, or repeats a partition with another offset */
    static List<SeekTarget> read(Path file) throws IOException {
        Map<String, SeekTarget> targets = new LinkedHashMap<>();
        int number = 0;
        for (String line : Splitter.on('\n').trimResults().split(TextFile.read(file, MEBIBYTES_MAX))) {
            number++;
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            try {
                add(targets, line);
            } catch (IllegalArgumentException e) {
                throw new IOException("line " + number + " of " + file + ": " + e.getMessage(), e);
            }
        }
        return List.copyOf(targets.values());
    }

    private static void add(Map<String, SeekTarget> targets, String line) {
        List<String> words = Splitter.on(CharMatcher.whitespace())
                .omitEmptyStrings()
                .limit(4)
                .splitToList(line);
        if (words.size() != 3) {
            throw new IllegalArgumentException(
                    "write TOPIC PARTITION OFFSET with spaces between them, not " + Truncation.abbreviate(line, 100));
        }
        int partition = (int) Numbers.whole(words.get(1), 0, Integer.MAX_VALUE);
        SeekTarget target = new SeekTarget(
                words.get(0), partition, Position.offset(Numbers.whole(words.get(2), 0, Long.MAX_VALUE)), "");
        String name = words.get(0) + "/" + partition;
        SeekTarget before = targets.put(name, target);
        if (before != null && !before.equals(target)) {
            throw new IllegalArgumentException("an earlier line has another offset for " + name);
        }
    }
}
