package io.holdfast.chaos.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.cli.local.JvmOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Tests whose own {@code main} is run to its end, by a process of its own, on a disk that forgets. */
abstract class OnFaultyDisk {
    private static Path library;

    @TempDir
    Path folder;

    Path data;
    FaultyDisk disk;

    @BeforeAll
    static void compile(@TempDir Path shared) throws IOException {
        assumeTrue(NativeCode.isPossible(), "needs Linux and a C compiler: apt-get install gcc libc6-dev");
        library = FaultyDisk.compile(shared);
    }

    @BeforeEach
    void createDisk() throws IOException {

        Path node = Files.createDirectories(folder.resolve("node"));
        data = node.resolve("data");
        disk = new FaultyDisk(library, node, data);
    }

    /** The process must end well. */
    final void run(String what) throws IOException, InterruptedException {
        assertThat(exitOf(what)).isZero();
    }

    /** @param what first argument; the second is the data folder, without links in its path */
    final int exitOf(String what) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                what,
                data.toRealPath().toString());
        builder.command().addAll(1, JvmOptions.ACCESS);
        builder.environment().putAll(disk.environment());
        Process process = builder.inheritIO().start();
        try {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
            return process.exitValue();
        } finally {
            process.destroyForcibly();
        }
    }
}
