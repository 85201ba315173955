package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;

/** A program that runs beside a test, and what it prints. Closing it kills the program, and those that it has started. */
record StartedProgram(Process process, Path outputFile) implements AutoCloseable {
    /**
     * Skips the test if the program is not installed.
     *
     * @param folder for its output
     * @param need what to install
     */
    static StartedProgram start(ProcessBuilder program, Path folder, String need) throws IOException {
        Path output = Files.createTempFile(folder, "output", ".txt");
        program.redirectErrorStream(true).redirectOutput(output.toFile());
        try {
            return new StartedProgram(program.start(), output);
        } catch (IOException e) {
            return Assumptions.abort("needs " + need + ": " + e.getMessage());
        }
    }

    /** The command for a class of a Maven project that is no module. Skips the test if the project is not built. */
    static List<String> builtJava(Path project, String... classAndArguments) {
        Path built = project.resolve("target");
        Assumptions.assumeTrue(
                Files.exists(built.resolve("lib")), "needs ./mvnw -f " + project.resolve("pom.xml") + " package");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                built.resolve("classes") + File.pathSeparator + built.resolve("lib") + "/*"));
        command.addAll(1, NodeArchive.SHORT_RUN);
        command.addAll(List.of(classAndArguments));
        return command;
    }

    /** Waits until the program has printed a match of the expression. */
    Matcher await(String expression) {
        Pattern pattern = Pattern.compile(expression);
        try {
            RunningCluster.await(
                    expression,
                    PATIENCE,
                    () -> !process.isAlive() || pattern.matcher(output()).find());
        } catch (AssertionError e) {
            throw new AssertionError("the program has printed: " + output(), e);
        }
        Matcher match = pattern.matcher(output());
        assertThat(match.find()).as("%s in: %s", expression, output()).isTrue();
        return match;
    }

    void awaitSuccess() throws InterruptedException {
        boolean hasSucceeded = process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0;
        assertThat(hasSucceeded)
                .as("whether the program succeeds: %s", output())
                .isTrue();
    }

    private String output() {
        try {
            return new String(Files.readAllBytes(outputFile), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
