package io.holdfast.node.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.storage.log.Pause;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(OS.WINDOWS)
class ProcessPausesTest {
    private static final long STOPPED_MS = 600;
    private static final long SHOWN_MS_MIN = 500;
    private static final long PATIENCE_SECONDS = 30;
    private static final String STARTED = "started";

    /** Ends with 0 as soon as it has measured a long pause. */
    static final class Watched {
        public static void main(String[] arguments) throws InterruptedException {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
            try (ProcessPauses ignored = new ProcessPauses()) {
                // Before the loop, because a busy machine can already have paused the process.
                System.out.println(STARTED);
                while (Pause.PROCESS.longestMs() < SHOWN_MS_MIN && System.nanoTime() - end < 0) {
                    Thread.sleep(50);
                }
            }
            System.exit(Pause.PROCESS.longestMs() < SHOWN_MS_MIN ? 1 : 0);
        }

        private Watched() {}
    }

    @Test
    @Timeout(2 * PATIENCE_SECONDS)
    void shouldMeasureTheTimeInWhichItsProcessWasStopped() throws Exception {
        Process watched = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Watched.class.getName())
                .redirectErrorStream(true)
                .start();
        try (var output = new BufferedReader(new InputStreamReader(watched.getInputStream(), UTF_8))) {

            assertThat(output.lines().anyMatch(STARTED::equals)).isTrue();
            signal("STOP", watched);
            Thread.sleep(STOPPED_MS);
            signal("CONT", watched);

            assertThat(watched.waitFor()).isZero();
        } finally {
            watched.destroyForcibly();
        }
    }

    private static void signal(String name, Process process) throws Exception {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .start()
                .waitFor();
    }
}
