package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Runs the scripts in {@code compat/kafka/clients}. A test is skipped if its clients are not installed.
 *
 * @param folder for their output
 */
record KafkaScripts(RunningCluster cluster, Path folder) {
    private static final Path SCRIPTS = Path.of("compat/kafka/clients").toAbsolutePath();

    /** The exit code of a program and what it prints. The code is -1 if the program is not installed. */
    private record Result(int code, String output) {}

    void runNodeJs(String script) throws IOException, InterruptedException {
        assumeTrue(
                Files.exists(SCRIPTS.resolve("node_modules")) && run("node", "--version").code == 0,
                "needs node, and npm ci in chaos-tests/compat/kafka/clients");
        runScript("node", script);
    }

    void runPython(String script) throws IOException, InterruptedException {
        runScript(Installed.python(), script);
    }

    private void runScript(String program, String script) throws IOException, InterruptedException {
        Result result = run(program, SCRIPTS.resolve(script).toString(), cluster.kafkaAddress(1));
        assertThat(result.output).endsWith("passed\n");
    }

    private Result run(String... command) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException e) {
            return new Result(-1, e.getMessage());
        }
        boolean hasEnded = process.waitFor(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        process.destroyForcibly().waitFor();
        assertThat(hasEnded)
                .as("whether %s ends: %s", command[0], Files.readString(output))
                .isTrue();
        return new Result(process.exitValue(), Files.readString(output));
    }
}
