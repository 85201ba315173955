package io.holdfast.consensus;

import io.holdfast.storage.log.MemoryFolders;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Makes the temporary folders of tests in memory where it has room, else where the JVM makes them. Simulations flush thousands
 * of times, and each flush of a disk takes milliseconds. No test of this module depends on what a flush leaves on the disk.
 */
public final class MemoryTempDirs implements TempDirFactory {
    private static final long ROOM_BYTES = 1L << 30;
    private static final String PREFIX = "holdfast-test-";

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
        return MemoryFolders.create(PREFIX, ROOM_BYTES);
    }
}
