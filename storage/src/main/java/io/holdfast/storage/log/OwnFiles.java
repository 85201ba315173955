package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells a node's files from others by their names. An operator may have put a tier, a backup or a mount point into any folder. */
public final class OwnFiles {
    /** The names of temporary files. */
    public static final Pattern NUMBERED = Pattern.compile("\\d+");

    private OwnFiles() {}

    /** The files and folders with such a name that are directly in a folder, in order. Empty if there is no such folder. */
    public static List<Path> in(Path folder, Pattern name) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(
                            file -> name.matcher(file.getFileName().toString()).matches())
                    .sorted()
                    .toList();
        }
    }

    /** Deletes the regular files with such a name that are directly in a folder. */
    public static void delete(Path folder, Pattern name) throws IOException {
        for (Path file : in(folder, name)) {
            if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Deletes a folder unless it has anything in it, or is a link. */
    public static void deleteIfEmpty(Path folder) throws IOException {
        if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> all = Files.list(folder)) {
                if (all.findAny().isEmpty()) {
                    Files.delete(folder);
                }
            }
        }
    }
}
