package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The clients for Go produce a burst of 100 MB with their default settings, and read it in a group. The programs are in {@code
 * compat/kafka/clients/go}.
 */
class KafkaGoClientsIT extends KafkaCluster {
    private static final Path SOURCE = Path.of("compat/kafka/clients/go");

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"franz-go", "sarama", "kafka-go"})
    void shouldTakeABurstAndServeItToAGroup(String name) throws Exception {
        String program = Installed.goProgram(SOURCE.resolve(name), folder);
        client.topics().create(name, 24, 3);

        ProcessBuilder burst = new ProcessBuilder(program, cluster.kafkaAddress(1), name, "100000");
        try (StartedProgram started = StartedProgram.start(burst, folder, program)) {
            started.await("(?m)^passed$");
        }

        assertThat(client.topics().offsets(name, Position.latest())).allMatch(end -> end > 0);
        client.topics().delete(name);
    }
}
