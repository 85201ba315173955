package io.holdfast.chaos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Spring's STOMP relay, and stompjs over WebSocket, with their default settings. Each program in {@code compat/stomp/clients} runs on
 * RabbitMQ first, which shows that it expects the right things.
 */
class StompClientsIT {
    private static final Path PROGRAMS = Path.of("compat/stomp/clients").toAbsolutePath();

    @TempDir
    Path folder;

    @Test
    @Tag("slow")
    void shouldServeSpringsRelay() throws IOException {
        runOnServers((tcp, web) ->
                StartedProgram.builtJava(PROGRAMS, "SpringRelay", tcp.getHost(), Integer.toString(tcp.getPort())));
    }

    @Test
    void shouldServeStompJs() throws IOException {
        assumeTrue(Files.exists(PROGRAMS.resolve("node_modules")), "needs npm ci in chaos-tests/compat/stomp/clients");

        runOnServers(
                (tcp, web) -> List.of("node", PROGRAMS.resolve("stompjs.mjs").toString(), web));
    }

    /** @param command for the address of STOMP and the URL of WebSocket */
    private void runOnServers(BiFunction<HostAndPort, String, List<String>> command) throws IOException {
        if (RabbitServer.CHECKS_SCRIPTS) {
            int tcp = FreePort.find();
            int web = FreePort.find();
            try (RabbitServer rabbit = RabbitServer.start(
                    folder,
                    List.of("rabbitmq_stomp", "rabbitmq_web_stomp"),
                    List.of(
                            "stomp.listeners.tcp.1 = 127.0.0.1:" + tcp,
                            "web_stomp.tcp.ip = 127.0.0.1",
                            "web_stomp.tcp.port = " + web))) {
                rabbit.address();
                run(command.apply(HostAndPort.fromParts("127.0.0.1", tcp), "ws://127.0.0.1:" + web + "/ws"));
            }
        }
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(1, List.of(RunningCluster.STOMP))) {
            String url = cluster.httpUrl(1).replaceFirst("^http", "ws") + "/ws";
            run(command.apply(HostAndPort.fromString(cluster.stompAddress(1)), url));
            cluster.passed();
        }
    }

    private void run(List<String> command) throws IOException {
        try (StartedProgram client = StartedProgram.start(new ProcessBuilder(command), folder, command.get(0))) {
            client.await("(?m)^passed$");
        }
    }
}
