package io.holdfast.storage.log;

import io.holdfast.record.NativeLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Temporary folders for data that need not be durable. In memory, a flush takes no time. */
public final class MemoryFolders {
    private static final Path MEMORY = Path.of("/dev/shm");

    private MemoryFolders() {}

    /**
     * Creates a folder in /dev/shm if that has room and allows native libraries, and otherwise in the JVM's temporary folder. Docker gives
     * a container only 64 MiB there, with {@code noexec}.
     */
    public static Path create(String prefix, long freeBytesMin) throws IOException {
        return create(MEMORY, prefix, freeBytesMin);
    }

    static Path create(Path memory, String prefix, long freeBytesMin) throws IOException {
        return NativeLibraries.canRunPrograms(memory) && memory.toFile().getUsableSpace() > freeBytesMin
                ? Files.createTempDirectory(memory, prefix)
                : Files.createTempDirectory(prefix);
    }
}
