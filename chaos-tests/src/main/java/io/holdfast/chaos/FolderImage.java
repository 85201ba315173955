package io.holdfast.chaos;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.holdfast.cli.local.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of a folder at one instant, while other threads write to them. Like the files of a killed process, the image has all that was
 * written, flushed or not, and nothing that is only in a buffer of the writer. One thread.
 */
final class FolderImage {
    private final Path folder;
    private final Path image;

    FolderImage(Path folder) {
        this(folder, "image");
    }

    /** @param name tells this image from others of the folder that exist at the same time */
    FolderImage(Path folder, String name) {
        this.folder = folder;
        this.image = folder.resolveSibling(folder.getFileName() + "-" + name);
    }

    /** Copies until a whole pass finds no difference. The folder was then equal to the image at the start of that pass. */
    void take() {
        RunningCluster.await("a pause in the writes to " + folder, RunningCluster.PATIENCE, () -> {
            try {
                return !copyDifferences();
            } catch (NoSuchFileException deletedMeanwhile) {
                return false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Returns whether there were any. */
    private boolean copyDifferences() throws IOException {
        SortedSet<Path> names = namesIn(folder);
        SortedSet<Path> copied = Files.exists(image) ? namesIn(image) : new TreeSet<>();
        boolean differs = !names.equals(copied);
        for (Path name : copied) {
            if (!names.contains(name)) {
                LocalCluster.deleteTree(image.resolve(name));
            }
        }
        for (Path name : names) {
            Path original = folder.resolve(name);
            Path copy = image.resolve(name);
            if (!copied.contains(name) || (!Files.isDirectory(copy) && Files.mismatch(original, copy) >= 0)) {
                Files.copy(original, copy, COPY_ATTRIBUTES, REPLACE_EXISTING);
                differs = true;
            }
        }
        return differs;
    }

    /** Each folder comes before its files. */
    private static SortedSet<Path> namesIn(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.map(root::relativize).collect(Collectors.toCollection(TreeSet::new));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Replaces the folder with the image. The writers must have stopped. */
    void restore() {
        LocalCluster.deleteTree(folder);
        try {
            Files.move(image, folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
