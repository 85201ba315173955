package io.holdfast.chaos;

import com.google.common.collect.Streams;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;

/** Damages single files of a node that is down, always in the same way. */
enum FileDamage {
    REMOVED,
    EMPTIED,
    ZEROED,
    HALVED;

    private static final String METADATA = "raft/00000000-0000-0000-0000-000000000001";

    void apply(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        switch (this) {
            case REMOVED -> Files.delete(file);
            case EMPTIED -> Files.write(file, new byte[0]);
            case ZEROED -> Files.write(file, new byte[bytes.length]);
            case HALVED -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
        }
    }

    static Path metadataFolder(Path data) {
        return data.resolve(METADATA);
    }

    /** Flips a bit of the first occurrence of a text in the metadata log, and returns that file. */
    static Path flipInMetadataLog(Path data, String text) throws IOException {
        try (DirectoryStream<Path> logs =
                Files.newDirectoryStream(metadataFolder(data).resolve("current"), "log_*")) {
            for (Path log : logs) {
                byte[] bytes = Files.readAllBytes(log);
                int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
                if (at >= 0) {
                    bytes[at] ^= 1;
                    return Files.write(log, bytes);
                }
            }
        }
        throw new AssertionError("the metadata log has no " + text);
    }

    /** The file with the highest name that matches. */
    static Path last(Path folder, String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, glob)) {
            return Streams.stream(files).max(Comparator.naturalOrder()).orElseThrow();
        }
    }
}
