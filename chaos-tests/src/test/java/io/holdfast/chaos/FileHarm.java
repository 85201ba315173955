package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What can happen to any file of a node that is down. */
enum FileHarm {
    FLIPPED,
    ZEROED,
    SHORTENED,
    REMOVED,
    UNREADABLE;

    /** Half of the files are journals. Of the others, each kind is equally likely, however many files it has. */
    static Path anyFile(Path data, Random random) throws IOException {
        List<Path> files = files(data);
        List<List<Path>> kinds = List.copyOf(files.stream()
                .collect(groupingBy(
                        file -> data.relativize(file).toString().replaceAll("[0-9a-f-]*[0-9][0-9a-f-]*", ""),
                        TreeMap::new,
                        toList()))
                .values());
        List<Path> journals = files.stream().filter(FileHarm::isJournal).toList();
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

    /** Returns the position of the damage. An empty file is removed. */
    int apply(Environment environment, int node, Path file, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        int at = (int) (random.nextDouble() * used);
        switch (used == 0 ? REMOVED : this) {
            case FLIPPED -> {
                bytes[at] ^= (byte) (1 << random.nextInt(8));
                Files.write(file, bytes);
            }
            case ZEROED -> {
                int sector = at / 4096 * 4096;
                Arrays.fill(bytes, sector, Math.min(bytes.length, sector + 4096), (byte) 0);
                Files.write(file, bytes);
            }
            case SHORTENED -> Files.write(file, Arrays.copyOf(bytes, at));
            case REMOVED -> Files.delete(file);
            case UNREADABLE -> environment.failReads(node, file, at);
        }
        return at;
    }
}
