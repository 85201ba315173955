package io.holdfast.node;

import io.holdfast.node.config.ConfigException;
import io.holdfast.record.NativeLibraries;
import io.holdfast.storage.log.DurableDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The folder from which a node loads its native libraries at its start: {@code native} in the data directory, or a temporary one if the data
 * directory is mounted with {@code noexec}. It can be closed when the libraries are loaded.
 */
record NativeFolder(Path path, boolean isTemporary) implements Closeable {
    /** @throws ConfigException if no folder allows it */
    static NativeFolder of(Path data) throws IOException {
        Path own = Files.createDirectories(data.resolve("native"));
        if (NativeLibraries.canRunPrograms(own)) {
            return new NativeFolder(own, false);
        }
        Path other = NativeLibraries.temporaryFolder();
        if (!NativeLibraries.canRunPrograms(other)) {
            throw new ConfigException("mount " + data + " or " + other + " without noexec, and check that it has free"
                    + " space: the node cannot unpack and load its native libraries there");
        }
        return new NativeFolder(Files.createTempDirectory(other, "holdfast-native-"), true);
    }

    @Override
    public void close() throws IOException {
        if (isTemporary) {
            DurableDirectory.deleteTree(path);
        }
    }
}
