package io.holdfast.chaos.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.holdfast.chaos.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The driver of a package: {@code PROGRAM ROLE ADDRESSES TOPIC [GROUP]}. It ends with its standard input. */
final class ProcessDriver implements Driver {
    private final Process process;
    private final Path errors;
    private final CompletableFuture<Void> reading;

    ProcessDriver(List<String> program, Task task, Path errors) throws IOException {
        this.errors = errors;
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(task.role().name().toLowerCase(Locale.ROOT), task.addresses(), task.topic()));
        if (task.role().hasGroup) {
            command.add(task.group());
        }
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
        // Neither the user's context nor a proxy applies to this cluster.
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment()
                .put("XDG_CONFIG_HOME", errors.resolveSibling("config").toString());
        process = builder.start();
        reading = CompletableFuture.runAsync(
                () -> process.inputReader(UTF_8).lines().forEach(task.output()), read -> new Thread(read).start());
    }

    @Override
    public void send(String key, long value) throws IOException {
        process.outputWriter(UTF_8).append(key + " " + value + "\n").flush();
    }

    @Override
    public void checkRuns() {
        if (reading.isDone()) {
            reading.join();
            throw new AssertionError("a client has ended: " + describe());
        }
    }

    @Override
    public void finish() throws Exception {
        process.getOutputStream().close();
        assertThat(process.waitFor(RunningCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as(this::describe)
                .isTrue();
        assertThat(process.exitValue()).as(this::describe).isZero();
        reading.join();
    }

    private String describe() {
        return errors.getFileName() + ": " + contentOf(errors.toFile(), UTF_8);
    }
}
