package io.holdfast.record;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/**
 * Loads the native libraries of zstd and Snappy. They are unpacked into a folder first, which must not be on a file system that is mounted
 * with {@code noexec}, as /tmp is on hardened machines. LZ4 needs no such care, because it falls back to Java. Any thread.
 */
public final class NativeLibraries {
    private static final String ZSTD_FOLDER = "ZstdTempFolder";
    private static final String SNAPPY_FOLDER = "org.xerial.snappy.tempdir";
    private static final Set<Compression> LOADED = ConcurrentHashMap.newKeySet();

    private NativeLibraries() {}

    /** Whether this process can create a file in the folder, and run it. */
    public static boolean canRunPrograms(Path folder) {
        try {
            Path probe = Files.createTempFile(folder, "holdfast-probe-", "");
            try {
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException e) {
            return false;
        }
    }

    /** The temporary folder of the JVM, or another one if libraries cannot be loaded from that. If none allows it, the JVM's. */
    public static Path temporaryFolder() {
        Path usual = Path.of(System.getProperty("java.io.tmpdir"));
        return List.of(usual, Path.of("/var/tmp"), Path.of("/dev/shm"), Path.of(System.getProperty("user.home")))
                .stream()
                .filter(NativeLibraries::canRunPrograms)
                .findFirst()
                .orElse(usual);
    }

    /**
     * Loads all libraries that are not loaded yet, and deletes their files, also those of earlier processes.
     *
     * @param folder used by no other process
     * @throws IllegalStateException if a library cannot be loaded
     */
    public static void loadAll(Path folder) throws IOException {
        load(Compression.ZSTD, folder);
        load(Compression.SNAPPY, folder);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "{snappy-,libzstd-}*")) {
            files.forEach(file -> file.toFile().delete()); // fails on Windows while the library is in use
        }
    }

    /** @throws IllegalStateException if the format needs a library, and that cannot be loaded */
    static void require(Compression format) {
        if ((format == Compression.ZSTD || format == Compression.SNAPPY) && !LOADED.contains(format)) {
            load(format, temporaryFolder());
        }
    }

    /** The libraries take their folders from system properties. One that the user has set stays. */
    private static synchronized void load(Compression format, Path folder) {
        String property = format == Compression.ZSTD ? ZSTD_FOLDER : SNAPPY_FOLDER;
        String chosen = System.getProperty(property);
        String used = chosen == null ? folder.toString() : chosen;
        System.setProperty(property, used);
        try {
            if (format == Compression.ZSTD) {
                Native.load();
            } else {
                Snappy.maxCompressedLength(0);
            }
            LOADED.add(format);
        } catch (LinkageError | SnappyError e) {
            throw new IllegalStateException(
                    "set the system property " + property + " to a writable folder that is not mounted with noexec: the"
                            + " library for " + format + " cannot be loaded from " + used + ": " + e.getMessage(),
                    e);
        } finally {
            if (chosen == null) {
                System.clearProperty(property);
            }
        }
    }
}
