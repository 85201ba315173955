package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The heap of a partition does not depend on the number of ids in its dedup window. {@link FullWindow} runs in a process with a small heap,
 * so a short peak fails the test too.
 */
@Tag("ci")
class DedupHeapTest {
    private static final long NOISE_BYTES = 256 << 10;

    @TempDir
    Path folder;

    @Test
    void shouldNeedTheSameHeapForFiveTimesTheIds() throws Exception {
        assertThat(heapBytes(100_000)).isLessThan(heapBytes(20_000) + NOISE_BYTES);
    }

    @Test
    @Tag("slow")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void shouldNeedTheSameHeapForTenMillionIdsAsForOneMillion() throws Exception {
        assertThat(heapBytes(10_000_000)).isLessThan(heapBytes(1_000_000) + NOISE_BYTES);
    }

    private long heapBytes(int ids) throws Exception {
        Path data = folder.resolve(Integer.toString(ids));
        Path output = folder.resolve(ids + ".txt");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx24m",
                        "-XX:+UseSerialGC",
                        "-XX:MarkSweepDeadRatio=0", // or a collection leaves some garbage
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FullWindow.class.getName(),
                        data.toString(),
                        Integer.toString(ids))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int code = process.waitFor();
            assertThat(code).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
        System.out.println(ids + " ids:\n" + Files.readString(output));
        return Long.parseLong(Files.readAllLines(output).getLast());
    }
}
