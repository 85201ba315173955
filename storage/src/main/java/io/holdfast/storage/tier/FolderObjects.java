package io.holdfast.storage.tier;

import com.google.common.io.ByteStreams;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Objects as files below a folder, which must exist. */
public final class FolderObjects implements ObjectStore {
    private static final String UNFINISHED = ".unfinished";

    private final Path root;

    public FolderObjects(Path root) {
        this.root = root;
    }

    @Override
    public void put(String name, Path file) throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("there is no folder " + root);
        }
        Path target = root.resolve(name);
        Path folder = Objects.requireNonNull(target.getParent());
        DurableDirectory.create(folder);
        Path unfinished = root.resolve(name + UNFINISHED);
        try (FileChannel out = FileChannel.open(
                unfinished,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            Files.copy(file, Channels.newOutputStream(out));
            out.force(true);
        }
        Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
        DurableDirectory.force(folder);
    }

    @Override
    public InputStream read(String name, long position, long bytes) throws IOException {
        FileChannel channel = FileChannel.open(root.resolve(name));
        return ByteStreams.limit(Channels.newInputStream(channel.position(position)), bytes);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name + UNFINISHED));
        Files.deleteIfExists(root.resolve(name));
    }

    @Override
    public List<String> list(String folder, int namesMax) throws IOException {
        List<String> names;
        try (Stream<Path> files = Files.walk(root.resolve(folder))) {
            names = files.filter(file -> !Files.isDirectory(file))
                    .limit(namesMax)
                    .map(file -> root.relativize(file).toString())
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        if (names.isEmpty()) { // in a bucket, too, a folder ends with its last object
            DurableDirectory.deleteTree(root.resolve(folder));
        }
        return names;
    }

    @Override
    public List<String> topFolders() throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return files.filter(Files::isDirectory)
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root + "/";
    }
}
