package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.client.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The clients for Go produce a burst of 100 MB with their default settings, and read it in a group. The programs are in {@code
 * compat/kafka/clients/go}. The test builds them with {@code go}, unless the property {@code holdfast.go-clients} names a folder that has
 * them.
 */
class KafkaGoClientsIT extends KafkaCluster {
    private static final Path SOURCE = Path.of("compat/kafka/clients", "go").toAbsolutePath();
    private static final Path DEBIAN_GO_PATH = Path.of("/usr/share/gocode");
    private static final int MINUTES_MAX = 5;

    @TempDir
    static Path folder;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    /** Builds with a copy of go.mod, to which Go adds the indirect dependencies. */
    private static Path build() throws IOException, InterruptedException {
        Path module =
                Files.copy(SOURCE.resolve("go.mod"), folder.resolve("go.mod"), StandardCopyOption.REPLACE_EXISTING);
        String failure;
        try {
            failure = run(
                    "go",
                    "build",
                    "-C",
                    SOURCE.toString(),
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

    /** Needs no module proxy. Debian's sarama is older, and has another import path. */
    @Test
    void shouldServeTheSaramaOfDebian(@TempDir Path goPath) throws Exception {
        String need = "apt-get install golang-go golang-github-shopify-sarama-dev";
        Path sarama = DEBIAN_GO_PATH.resolve("src/github.com/Shopify/sarama");
        assumeTrue(Files.exists(sarama), "needs " + need);
        link(goPath.resolve("src/github.com/IBM/sarama"), sarama);
        link(goPath.resolve("src/holdfast.io/kafka-clients"), SOURCE);
        Path program = goPath.resolve("debian-sarama");
        ProcessBuilder build = new ProcessBuilder("go", "build", "-o", program.toString(), SOURCE + "/sarama/main.go");
        build.environment()
                .putAll(Map.of("GO111MODULE", "off", "CGO_ENABLED", "0", "GOPATH", goPath + ":" + DEBIAN_GO_PATH));
        try (StartedProgram compiler = StartedProgram.start(build, goPath, need)) {
            compiler.awaitSuccess();
        }

        produceAndRead(program, 3, 2_000);
    }

    private static void link(Path link, Path target) throws IOException {
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, target);
    }

    @ParameterizedTest
    @ValueSource(strings = {"franz-go", "sarama", "kafka-go"})
    @Tag("slow")
    void shouldTakeABurstAndServeItToAGroup(String program) throws Exception {
        String built = System.getProperty("holdfast.go-clients");
        Path programs = built == null ? build() : Path.of(built);

        produceAndRead(programs.resolve(program), 24, 100_000);
    }

    private static void produceAndRead(Path program, int partitions, int records) throws Exception {
        String topic = program.getFileName().toString();
        client.topics().create(topic, partitions, 3);

        String output = run(program.toString(), cluster.kafkaAddress(1), topic, Integer.toString(records));

        assertThat(output).endsWith("passed\n");
        assertThat(client.topics().offsets(topic, Position.latest())).allMatch(end -> end > 0);
        client.topics().delete(topic);
    }
}
