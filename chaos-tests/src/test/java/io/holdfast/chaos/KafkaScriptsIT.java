package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients for Python and Node.js that share no code with Kafka or librdkafka. The scripts are in {@code kafka-clients}. Clients that are not
 * installed are left out.
 */
class KafkaScriptsIT extends KafkaCluster {
    private static final Path SCRIPTS = Path.of("kafka-clients").toAbsolutePath();

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    /** The exit code of a program and what it prints. The code is -1 if the program is not installed. */
    private record Result(int code, String output) {}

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

    private void runScript(String program, String script) throws IOException, InterruptedException {
        String addresses = settings(Map.of()).get("bootstrap.servers").toString();
        Result result =
                run(program, SCRIPTS.resolve(script).toString(), addresses.split(",")[0]);
        assertThat(result.output).endsWith("passed\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafkajs.js", "kafkajs-transactions.js", "platformatic.mjs"})
    void shouldServeNodeJs(String script) throws Exception {
        assumeTrue(
                Files.exists(SCRIPTS.resolve("node_modules")) && run("node", "--version").code == 0,
                "needs node, and npm ci in chaos-tests/kafka-clients");
        runScript("node", script);
    }

    @ParameterizedTest
    @CsvSource({"kafka_python.py,kafka", "python_transactions.py,'kafka, confluent_kafka'"})
    void shouldServePython(String script, String modules) throws Exception {
        List<String> pythons = new ArrayList<>();
        for (String python : List.of("python3", "/usr/bin/python3")) {
            if (run(python, "-c", "import " + modules).code == 0) {
                pythons.add(python);
            }
        }
        assumeTrue(
                !pythons.isEmpty(),
                "needs python3 with its clients: apt-get install python3-kafka python3-confluent-kafka");
        runScript(pythons.get(0), script);
    }
}
