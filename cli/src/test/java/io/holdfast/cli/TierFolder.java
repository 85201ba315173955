package io.holdfast.cli;

import io.holdfast.cli.local.LocalCluster;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The folder with the objects of the fixtures' tier. Their metadata name its path, and a cluster with objects cannot change it. So the
 * processes of tests take turns: the constructor waits for the others, and leaves no folder at the path.
 */
final class TierFolder implements Closeable {
    static final Path PATH = Path.of("/tmp/holdfast-fixture-tier");

    private final FileChannel lock;

    TierFolder() throws IOException {
        lock = FileChannel.open(
                Path.of(PATH + "." + System.getProperty("user.name") + ".lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        lock.lock();
        LocalCluster.deleteTree(PATH);
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            LocalCluster.deleteTree(PATH);
        }
    }
}
