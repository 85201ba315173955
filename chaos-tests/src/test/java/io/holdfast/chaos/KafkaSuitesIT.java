package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.holdfast.cli.local.JvmOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sample of the tests that Kafka publishes for its clients and for Connect. compat/kafka/suite.sh runs all of them. */
class KafkaSuitesIT {
    /** Beginnings of names in compat/kafka/suite.txt. These tests have time limits that a busy machine meets. */
    private static final List<String> SAMPLE = List.of(
            "clients.consumer.PlaintextConsumerAssignTest#",
            "clients.consumer.ShareConsumerTest#testExplicitAcknowledgeRelease",
            "clients.producer.ProducerCompressionTest#",
            "connect.integration.ExampleConnectIntegrationTest#testSinkConnector");

    private static final Path BUILT = Path.of("compat/kafka/suite", "target");
    private static final long MINUTES_MAX = 9;

    @TempDir
    Path logs;

    @Test
    void shouldPassTestsOfKafka() throws Exception {
        List<String> tests = Files.readAllLines(Path.of("compat/kafka/suite.txt")).stream()
                .filter(test -> SAMPLE.stream().anyMatch(test::startsWith))
                .toList();
        assertThat(SAMPLE).allMatch(name -> tests.stream().anyMatch(test -> test.startsWith(name)));

        Process run = start(tests);
        try {
            assertThat(run.waitFor(MINUTES_MAX, TimeUnit.MINUTES))
                    .as("the tests end")
                    .isTrue();
        } finally {
            run.destroyForcibly(); // its clusters end with it
        }

        assertThat(Files.readAllLines(logs.resolve("results")))
                .as(Files.readString(logs.resolve("failures")))
                .containsAll(tests.stream().map(test -> "passed " + test).toList());
    }

    private Process start(List<String> tests) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dholdfast.jars=" + NodeArchive.jars(),
                "-Dholdfast.cluster-jvm="
                        + String.join("\n", Iterables.concat(JvmOptions.ACCESS, NodeArchive.options())),
                "-Dholdfast.logs=" + logs,
                "-cp", // our classes take the place of Kafka's, so they come first
                BUILT.resolve("classes") + File.pathSeparator + BUILT.resolve("lib") + File.separator + "*",
                "io.holdfast.suites.SuiteRun"));
        command.addAll(tests);
        return new ProcessBuilder(command)
                .redirectOutput(logs.resolve("results").toFile())
                .redirectError(logs.resolve("failures").toFile())
                .start();
    }
}
