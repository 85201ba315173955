package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import com.google.common.collect.Streams;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds files in the data directory of a node, and flips a bit of a known value in them. */
final class NodeFiles {
    private static final String METADATA = "raft/00000000-0000-0000-0000-000000000001";

    private NodeFiles() {}

    /** Half of the files are journals. Of the others, each kind is equally likely, however many files it has. */
    static Path anyFile(Path data, Random random) throws IOException {
        List<Path> files = files(data);
        List<List<Path>> kinds = List.copyOf(files.stream()
                .collect(groupingBy(
                        file -> data.relativize(file).toString().replaceAll("[0-9a-f-]*[0-9][0-9a-f-]*", ""),
                        TreeMap::new,
                        toList()))
                .values());
        List<Path> journals = files.stream().filter(NodeFiles::isJournal).toList();
        List<Path> kind = random.nextBoolean() ? journals : kinds.get(random.nextInt(kinds.size()));
        return kind.get(random.nextInt(kind.size()));
    }

    /** Without RocksDB's library, which each start unpacks. */
    private static List<Path> files(Path data) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(file -> Files.isRegularFile(file) && !file.startsWith(data.resolve("native")))
                    .sorted()
                    .toList();
        }
    }

    private static boolean isJournal(Path file) {
        return file.toString().endsWith(".journal");
    }

    static Path journalWith(Path data, String value) throws IOException {
        return fileWith(data, ".journal", value);
    }

    static Path segmentWith(Path data, String value) throws IOException {
        return fileWith(data, ".batches", value);
    }

    private static Path fileWith(Path data, String suffix, String value) throws IOException {
        for (Path file : files(data)) {
            if (file.toString().endsWith(suffix)
                    && Files.readString(file, ISO_8859_1).contains(start(value))) {
                return file;
            }
        }
        throw new AssertionError("no file *" + suffix + " in " + data + " has the record");
    }

    /** Compression divides a large value into blocks. */
    private static String start(String value) {
        return value.substring(0, 32);
    }

    /** Flips a bit of this value, and returns the file. */
    static Path flip(Path file, String value) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[new String(bytes, ISO_8859_1).indexOf(start(value))] ^= 4;
        return Files.write(file, bytes);
    }

    static Path flipInJournal(Path data, String value) throws IOException {
        return flip(journalWith(data, value), value);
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
                int at = new String(bytes, ISO_8859_1).indexOf(text);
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

    /** The checkpoint of a group on a stopped node; null if it has none. */
    static byte[] checkpoint(Path data, GroupId group) throws IOException {
        try (StateTables tables = StateTables.open(data.resolve("state"), data.resolve("native"))) {
            return tables.get(StateTables.Table.CHECKPOINTS, group.bytes());
        }
    }
}
