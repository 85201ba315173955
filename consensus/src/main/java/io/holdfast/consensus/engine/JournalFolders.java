package io.holdfast.consensus.engine;

import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The folders of a node's journals.
 *
 * @param first has the first journal. The others are in its folders {@code 2}, {@code 3} and so on
 */
public record JournalFolders(Path first) {
    public static final int COUNT_MAX = 16;

    private Path folder(int number) {
        return number == 1 ? first : first.resolve(Integer.toString(number));
    }

    /** So many folders, or more if later ones exist. */
    List<Path> atLeast(int count) {
        int last = COUNT_MAX;
        while (last > count && !Files.isDirectory(folder(last))) {
            last--;
        }
        return IntStream.rangeClosed(1, last).mapToObj(this::folder).toList();
    }

    /** Deletes all journals. The first folder stays, because it may be a mount point. Returns whether there were any files. */
    public boolean delete() throws IOException {
        boolean hadFiles = false;
        for (int number = COUNT_MAX; number >= 1; number--) {
            Path folder = folder(number);
            if (Files.isDirectory(folder)) {
                hadFiles |= deleteFiles(folder);
                if (number > 1) {
                    Files.delete(folder);
                }
            }
        }
        return hadFiles;
    }

    private static boolean deleteFiles(Path folder) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            Files.delete(file);
        }
        if (!files.isEmpty()) {
            DurableDirectory.force(folder);
        }
        return !files.isEmpty();
    }
}
