package io.holdfast.storage.tier;

import com.google.common.io.ByteSource;
import com.google.common.io.ByteStreams;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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

/** Objects as files below a folder. The operating system decides when a call to a hung file server ends. */
public final class FolderObjects implements WholeObjects {
    /** An interrupted process can leave a file with this name. */
    public static final String SCRATCH = "unfinished.tmp";

    private static final String UNFINISHED = ".unfinished";

    private final Path root;

    public FolderObjects(Path root) {
        this.root = root;
    }

    @Override
    public void put(String name, ByteSource content) throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("there is no folder " + root);
        }
        Path unfinished = root.resolve(name + UNFINISHED);
        DurableDirectory.create(Objects.requireNonNull(unfinished.getParent()));
        try (OutputStream out = Files.newOutputStream(unfinished)) {
            content.copyTo(out);
        }
        move(unfinished, name);
    }

    /** Creates the root if necessary, for its owner alone. */
    @Override
    public Path scratch(String folder) throws IOException {
        DurableDirectory.createPrivate(root);
        DurableDirectory.create(root.resolve(folder));
        return root.resolve(folder + SCRATCH);
    }

    @Override
    public void move(Path scratch, String name) throws IOException {
        try (FileChannel channel = FileChannel.open(scratch, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Path target = Files.move(scratch, root.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        DurableDirectory.force(Objects.requireNonNull(target.toAbsolutePath().getParent()));
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Files.newInputStream(root.resolve(name));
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
    public List<String> children(String folder) throws IOException {
        try (Stream<Path> files = Files.list(root.resolve(folder))) {
            return files.map(file -> file.getFileName() + (Files.isDirectory(file) ? "/" : ""))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root + "/";
    }
}
