package io.holdfast.chaos.scenario;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.holdfast.chaos.NodeArchive;
import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Runs commands of {@code holdfast} as processes. Their output goes to one file. One thread. */
final class Operator {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Environment environment;
    private final FaultLog faults;
    private final Path folder;
    private final Path output;

    Operator(Environment environment, FaultLog faults, Path folder) {
        this.environment = environment;
        this.faults = faults;
        this.folder = folder;
        output = folder.resolve("commands.log");
    }

    String backupFolder() {
        return folder.resolve("backup").toString();
    }

    String dataDirectory(int node) {
        return environment.dataDirectory(node).toString();
    }

    /** Fails unless the command exits with 0. */
    void run(String... arguments) throws IOException, InterruptedException {
        Process process = start(arguments);
        try {
            if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException("holdfast " + String.join(" ", arguments) + " did not succeed: see " + output);
            }
        } finally {
            process.destroyForcibly();
        }
    }

    /** The caller must end the process. */
    Process start(String... arguments) throws IOException {
        faults.note(0, "holdfast", arguments[0] + " " + arguments[1]);
        Files.writeString(output, Instant.now() + " $ holdfast " + String.join(" ", arguments) + "\n", CREATE, APPEND);
        List<String> command = new ArrayList<>(NodeArchive.holdfast());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        // A context of the user would send the command to another cluster.
        builder.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
        builder.environment()
                .put(
                        "HOLDFAST_ADDRESS",
                        environment.nodes().stream().map(environment::address).collect(Collectors.joining(",")));
        Path certificates = environment.clients().certificates();
        if (certificates != null) {
            builder.environment().put("HOLDFAST_CERTIFICATES", certificates.toString());
        }
        return builder.start();
    }
}
