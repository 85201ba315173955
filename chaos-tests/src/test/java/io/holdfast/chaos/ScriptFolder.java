package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** Tests that run a script of the project in a folder of their own, with stubs for what it calls. */
abstract class ScriptFolder {
    @TempDir
    Path root;

    void stub(String name, String commands) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    List<String> calls() throws IOException {
        return Files.readAllLines(root.resolve("calls"));
    }

    /** Returns the output, without the padding of the table. */
    String shell(int exitCode, String command) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", command).directory(root.toFile()).redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH")); // no settings of git
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("exit code after %s", output).isEqualTo(exitCode);
        return output.replaceAll(" +", " ");
    }
}
