package io.holdfast.chaos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Paho, HiveMQ's client, MQTT.js and Mosquitto's programs with their default settings. Each program in {@code compat/mqtt/clients} runs on
 * Mosquitto first, which shows that it expects the right things, and then on three nodes.
 */
class MqttClientsIT {
    private static final Path PROGRAMS = Path.of("compat/mqtt/clients").toAbsolutePath();
    /** Not on the PATH of most users. */
    private static final String MOSQUITTO_OF_DEBIAN = "/usr/sbin/mosquitto";

    private static EmbeddedCluster cluster;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.MQTT));
    }

    @AfterAll
    static void stop() {
        cluster.passed();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Paho3", "Paho5", "HiveMq"})
    void shouldServeJava(String program) throws IOException {
        runOnBoth(StartedProgram.builtJava(PROGRAMS, program));
    }

    @Test
    void shouldServeMqttJs() throws IOException {
        assumeTrue(Files.exists(PROGRAMS.resolve("node_modules")), "needs npm ci in chaos-tests/compat/mqtt/clients");

        runOnBoth(List.of("node", PROGRAMS.resolve("mqttjs.mjs").toString()));
    }

    @Test
    void shouldServeMosquittosPrograms() throws IOException {
        StartedProgram.start(new ProcessBuilder("mosquitto_sub", "--help"), folder, "mosquitto-clients")
                .close();

        runOnBoth(List.of(PROGRAMS.resolve("mosquitto.sh").toString()));
    }

    private void runOnBoth(List<String> program) throws IOException {
        int tcp = FreePort.find();
        int web = FreePort.find();
        try (StartedProgram mosquitto = startMosquitto(tcp, web)) {
            mosquitto.await("mosquitto version \\S+ running");
            run(program, "127.0.0.1:" + tcp, "127.0.0.1:" + tcp, "ws://127.0.0.1:" + web + "/mqtt");
        }
        run(
                program,
                cluster.mqttAddress(1),
                cluster.mqttAddress(2),
                cluster.httpUrl(3).replaceFirst("^http", "ws") + "/mqtt");
    }

    private StartedProgram startMosquitto(int tcp, int web) throws IOException {
        Path settings = Files.write(
                folder.resolve("mosquitto.conf"),
                List.of(
                        "allow_anonymous true",
                        "listener " + tcp + " 127.0.0.1",
                        "listener " + web + " 127.0.0.1",
                        "protocol websockets",
                        "socket_domain ipv4"));
        String file = Files.exists(Path.of(MOSQUITTO_OF_DEBIAN)) ? MOSQUITTO_OF_DEBIAN : "mosquitto";
        return StartedProgram.start(new ProcessBuilder(file, "-c", settings.toString()), folder, "mosquitto");
    }

    private void run(List<String> program, String... addresses) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(addresses));
        // Paho keeps its state in the working directory.
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(Files.createTempDirectory(folder, "run").toFile());
        try (StartedProgram client = StartedProgram.start(builder, folder, program.get(0))) {
            client.await("(?m)^passed$");
        }
    }
}
