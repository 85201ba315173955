package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.client.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The clients for Go produce a burst of 100 MB with their default settings, and read it in a group. The programs are in {@code
 * compat/kafka/clients/go}. The test builds them with {@code go}, unless the property {@code holdfast.go-clients} names a folder that has
 * them.
 */
@Tag("slow")
class KafkaGoClientsIT extends KafkaCluster {
    private static final int MINUTES_MAX = 5;

    @TempDir
    static Path folder;

    private static Path programs;

    @BeforeAll
    static void start() throws Exception {
        String built = System.getProperty("holdfast.go-clients");
        programs = built == null ? build() : Path.of(built);
        shareForKafka(3, List.of());
    }

    /** Builds with a copy of go.mod, to which Go adds the indirect dependencies. */
    private static Path build() throws IOException, InterruptedException {
        Path source = Path.of("compat/kafka/clients", "go").toAbsolutePath();
        Path module = Files.copy(source.resolve("go.mod"), folder.resolve("go.mod"));
        String failure;
        try {
            failure = run(
                    "go",
                    "build",
                    "-C",
                    source.toString(),
                    "-mod=mod",
                    "-modfile=" + module,
                    "-o",
                    folder + "/",
                    "./...");
        } catch (IOException e) {
            failure = e.getMessage();
        }
        assumeTrue(
                Files.exists(folder.resolve("sarama")),
                "needs go and its module proxy, or -Dholdfast.go-clients=FOLDER with built programs: " + failure);
        return folder;
    }

    /** Returns what the program prints. */
    private static String run(String... command) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean hasEnded = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
        process.destroyForcibly().waitFor();
        return Files.readString(output) + (hasEnded ? "" : command[0] + " did not end");
    }

    @ParameterizedTest
    @ValueSource(strings = {"franz-go", "sarama", "kafka-go"})
    void shouldTakeABurstAndServeItToAGroup(String program) throws Exception {
        client.topics().create(program, 24, 3);

        String output = run(
                programs.resolve(program).toString(), cluster.kafkaAddresses().split(",")[0], program);

        assertThat(output).endsWith("passed\n");
        assertThat(client.topics().offsets(program, Position.latest())).allMatch(end -> end > 0);
        client.topics().delete(program);
    }
}
