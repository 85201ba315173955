package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.local.JvmOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A command in a process of its own, which runs while a test continues. Its output goes to files. */
record BackgroundCommand(Process process, Path out, Path err) implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 120;

    /** If the command subscribes, returns when it has done so. */
    static BackgroundCommand start(ShellLine command, Path folder) throws IOException {
        Path out = Files.createTempFile(folder, "command", ".out");
        Path err = Files.createTempFile(folder, "command", ".err");
        Process process = process(command.arguments())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        if (List.of("subscribe", "reply").contains(command.arguments().get(0))) {
            awaitSubscribed(process, err);
        }
        return new BackgroundCommand(process, out, err);
    }

    static ProcessBuilder process(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dholdfast.log=ERROR",
                "-Dlogback.configurationFile=holdfast-logback.xml",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(1, JvmOptions.ACCESS);
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** @param err the standard error of the process */
    static void awaitSubscribed(Process process, Path err) throws IOException {
        while (process.isAlive() && !Files.readString(err).contains("subscribed to ")) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        assertThat(Files.readString(err)).contains("subscribed to ");
    }

    /** Waits for the end, and returns what the command printed. Fails unless it exits with 0. */
    String output() throws IOException, InterruptedException {
        assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS))
                .as(Files.readString(err))
                .isTrue();
        assertThat(process.exitValue()).as(Files.readString(err)).isZero();
        return Files.readString(out);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
