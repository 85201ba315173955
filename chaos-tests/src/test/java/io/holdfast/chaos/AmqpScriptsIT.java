package io.holdfast.chaos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Celery, pika and amqplib with their default settings. Each program in {@code compat/amqp/clients} runs on RabbitMQ first, which shows
 * that it expects the right things, and then on two of three nodes.
 */
class AmqpScriptsIT {
    private static final Path PROGRAMS = Path.of("compat/amqp/clients").toAbsolutePath();

    @TempDir
    Path folder;

    @Test
    @Tag("slow")
    void shouldServeCelery() throws Exception {
        runOnServers(python("celery"));
    }

    @Test
    void shouldServePika() throws Exception {
        runOnServers(python("pika"));
    }

    @Test
    void shouldServeAmqplib() throws Exception {
        assumeTrue(Files.exists(PROGRAMS.resolve("node_modules")), "needs npm ci in chaos-tests/compat/amqp/clients");

        runOnServers(List.of("node", PROGRAMS.resolve("amqplib.mjs").toString()));
    }

    private static List<String> python(String library) {
        return List.of(
                Installed.python(),
                "-B",
                PROGRAMS.resolve(library + "_client.py").toString());
    }

    private void runOnServers(List<String> program) throws Exception {
        if (RabbitServer.CHECKS_SCRIPTS) {
            try (RabbitServer rabbit = RabbitServer.start(folder)) {
                run(program, rabbit.address(), rabbit.address());
            }
        }
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.AMQP))) {
            run(program, cluster.amqpAddress(1), cluster.amqpAddress(2));
            cluster.passed();
        }
    }

    private void run(List<String> program, String first, String second) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(first, second));
        try (StartedProgram client = StartedProgram.start(new ProcessBuilder(command), folder, program.get(0))) {
            client.await("(?m)^passed$");
        }
    }
}
