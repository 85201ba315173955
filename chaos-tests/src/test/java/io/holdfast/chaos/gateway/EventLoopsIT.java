package io.holdfast.chaos.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.NamedCluster;
import io.holdfast.chaos.NodeArchive;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link WatchedTraffic} in a JVM of its own. {@link BlockingCalls} lists what blocks, and what is permitted. */
@Tag("both-engines")
class EventLoopsIT {
    @Test
    void shouldMakeNoBlockingCallOnAnEventLoop(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(NodeArchive.SHORT_RUN);
        command.addAll(BlockingCalls.JVM_OPTIONS);
        command.addAll(List.of(
                "-Xmx1g",
                "-D" + NamedCluster.HOSTS_PROPERTY + "=" + folder.resolve("hosts"),
                "-cp",
                System.getProperty("java.class.path"),
                WatchedTraffic.class.getName(),
                folder.resolve("cluster").toString()));
        Path output = folder.resolve("output.txt");
        Process traffic = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(traffic.waitFor())
                    .as("%s has: %s", output, Files.readString(output))
                    .isZero();
        } finally {
            traffic.destroyForcibly();
        }
    }
}
