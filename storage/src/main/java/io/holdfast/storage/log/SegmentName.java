package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a segment's files.
 *
 * @param id counts up from 0 along the log
 * @param generation 0, or higher for a segment that has replaced others
 */
record SegmentName(long id, int generation) {
    private static final int ID_DIGITS = 10;
    private static final Pattern PATTERN = Pattern.compile("(\\d{" + ID_DIGITS + "})(?:-(\\d{1,9}))?");

    /** Null if the text is not a segment's name. */
    static @Nullable SegmentName parse(String text) {
        Matcher name = PATTERN.matcher(text);
        if (!name.matches()) {
            return null;
        }
        String generation = name.group(2);
        return new SegmentName(Long.parseLong(name.group(1)), generation == null ? 0 : Integer.parseInt(generation));
    }

    Path in(Path directory, String suffix) {
        return directory.resolve(this + suffix);
    }

    void deleteFiles(Path directory) throws IOException {
        Files.deleteIfExists(in(directory, Segment.REMOVED_SUFFIX));
        Files.deleteIfExists(in(directory, Segment.INDEX_SUFFIX));
        LargeFiles.delete(in(directory, Segment.DATA_SUFFIX));
    }

    @Override
    public String toString() {
        String digits = Long.toString(id); // String.format is slow, and a start may need thousands of names
        return "0".repeat(Math.max(0, ID_DIGITS - digits.length()))
                + digits
                + (generation == 0 ? "" : "-" + generation);
    }
}
