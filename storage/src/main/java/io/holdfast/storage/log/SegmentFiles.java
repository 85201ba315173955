package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The files that a checkpoint names, to copy them to another node. */
public final class SegmentFiles {
    private static final Pattern NAME = Pattern.compile("\\d{10}(-\\d{1,9})?("
            + Pattern.quote(Segment.DATA_SUFFIX) + "|" + Pattern.quote(Segment.INDEX_SUFFIX) + "|"
            + Pattern.quote(Segment.REMOVED_SUFFIX) + ")");

    /** A file. Only its first {@code bytes} bytes belong to the checkpoint. */
    public record Part(Path file, long bytes) {}

    private SegmentFiles() {}

    public static List<Part> of(Path directory, LogCheckpoint checkpoint) {
        return checkpoint.segments().stream()
                .flatMap(segment -> of(directory, segment).stream())
                .toList();
    }

    /** The batches, the index, and the removed offsets if there are any. */
    static List<Part> of(Path directory, SegmentState segment) {
        SegmentName name = new SegmentName(segment.id(), segment.generation());
        List<Part> parts = new ArrayList<>();
        parts.add(new Part(name.in(directory, Segment.DATA_SUFFIX), segment.appliedBytes()));
        parts.add(new Part(name.in(directory, Segment.INDEX_SUFFIX), segment.indexEntries() * BatchEntry.BYTES));
        if (segment.removedRanges() > 0) {
            parts.add(new Part(
                    name.in(directory, Segment.REMOVED_SUFFIX), segment.removedRanges() * RemovedOffsets.BYTES));
        }
        return parts;
    }

    /** Whether this is a file of batches. What a checkpoint has of it never changes, because only bytes are added. */
    public static boolean isData(String name) {
        return name.endsWith(Segment.DATA_SUFFIX);
    }

    /**
     * The names of the files in a directory. It first renames files whose names have digits of another script than ASCII. Version 0.1.0
     * wrote the digits of its locale.
     */
    static List<String> namesIn(Path directory) throws IOException {
        List<Path> files = list(directory);
        List<Path> foreign = new ArrayList<>(files);
        foreign.removeIf(file -> name(file).equals(withAsciiDigits(name(file))));
        for (Path file : foreign) {
            Path renamed = file.resolveSibling(withAsciiDigits(name(file)));
            if (NAME.matcher(name(renamed)).matches() && !Files.exists(renamed)) {
                Files.move(file, renamed);
            }
        }
        if (!foreign.isEmpty()) {
            DurableDirectory.force(directory);
            files = list(directory);
        }
        return files.stream().map(SegmentFiles::name).toList();
    }

    private static List<Path> list(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
            all.forEach(files::add);
        }
        return files;
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    private static String withAsciiDigits(String name) {
        StringBuilder ascii = new StringBuilder();
        name.codePoints().forEach(c -> ascii.appendCodePoint(Character.isDigit(c) ? '0' + Character.digit(c, 10) : c));
        return ascii.toString();
    }

    /** Checks that a name that came over the network is that of a segment file, and returns it. */
    public static String checkName(String name) throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new IOException("'" + name + "' is not the name of a segment file");
        }
        return name;
    }
}
