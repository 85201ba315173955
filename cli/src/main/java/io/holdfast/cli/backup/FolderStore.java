package io.holdfast.cli.backup;

import io.holdfast.cli.local.IncidentalFiles;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.DataDirectories;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Backups in a folder of this machine. */
final class FolderStore implements BackupStore {
    private static final String UNFINISHED = "unfinished.tmp";

    private final Path root;

    FolderStore(Path root) {
        this.root = root;
    }

    @Override
    public Hold hold() throws IOException {
        Optional<Path> data = DataDirectories.around(root);
        if (data.isPresent()) {
            throw new ConfigException("choose a folder outside of the data directory " + data.get()
                    + ": the backup would be deleted with the data of that node");
        }
        DurableDirectory.createPrivate(root);
        FileChannel channel = FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (channel.tryLock() == null) {
            channel.close();
            throw new ConfigException("wait: another backup is being made in " + root);
        }
        return new Hold() {
            @Override
            public void check() {} // the kernel holds the lock for as long as this process lives

            @Override
            public void close() throws IOException {
                channel.close();
            }
        };
    }

    @Override
    public Optional<String> anyFile() throws IOException {
        if (!Files.exists(root)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(root)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !IncidentalFiles.contains(name) && !name.equals(LOCK) && !name.equals(UNFINISHED))
                    .findAny();
        }
    }

    @Override
    public boolean has(String name) {
        return Files.isRegularFile(root.resolve(name));
    }

    @Override
    public List<String> list(String folder) throws IOException {
        // A file or folder that cannot be read must cause a failure, and not look as if it were absent.
        try (Stream<Path> files = Files.list(root.resolve(folder))) {
            return files.filter(file -> !Files.isDirectory(file))
                    .map(file -> file.getFileName().toString())
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Files.newInputStream(root.resolve(name));
    }

    @Override
    public Path scratch(String folder) throws IOException {
        DurableDirectory.createPrivate(root);
        Path path = root.resolve(folder);
        DurableDirectory.create(path);
        return path.resolve(UNFINISHED);
    }

    @Override
    public void put(Path written, String name) throws IOException {
        try (FileChannel channel = FileChannel.open(written, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(written, root.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        DurableDirectory.force(root.resolve(folder(name)));
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
