package io.holdfast.natssuite;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts nats-server, to show whether a test fails there too. */
final class OriginalServer {
    private OriginalServer() {}

    static Closeable start(String program, ServerNeeds needs) throws IOException {
        Path file = Files.writeString(Path.of("server-" + needs.port() + ".conf"), needs.configuration() + "\n");
        List<String> command =
                new ArrayList<>(List.of(program, "-c", file.toString(), "-a", "127.0.0.1", "-p", "" + needs.port()));
        command.addAll(needs.arguments());
        if (needs.option("cluster")
                .or(() -> needs.option("jetstream"))
                .or(() -> needs.option("operator"))
                .isEmpty()) {
            command.addAll(
                    List.of("-js", "-sd", Files.createTempDirectory("jetstream").toString()));
        }
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        BufferedReader log = process.inputReader(UTF_8);
        boolean isReady = log.lines().peek(System.err::println).anyMatch(line -> line.endsWith("Server is ready"));
        Files.delete(file);
        if (!isReady) {
            throw new IllegalStateException(program + " does not start");
        }
        return () -> {
            process.destroy();
            process.onExit().join();
        };
    }
}
