package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** holdfast doctor: silent about what is well, and plain about what is not. */
class DoctorIT {
    @TempDir
    private Path folder;

    @Test
    void shouldTellASickClusterFromAHealthyOne() throws Exception {
        EmbeddedCluster cluster = EmbeddedCluster.start(3, List.of());
        try (HoldfastClient client = cluster.connect()) {
            String address = "--address=" + String.join(",", cluster.addresses());
            client.topics().create("orders", 4, 3);
            awaitReport(
                    0,
                    address,
                    report -> assertThat(report)
                            .contains("3 nodes answer", "1 topics, 4 partitions, all with a leader")
                            .doesNotContain("PROBLEM", "warning"));

            client.topics().create("single", 1, 1);
            client.queueGroups()
                    .create("orders", "billing", QueueGroupConfig.builder().build());
            try (Producer producer = client.newProducer()) {
                producer.send(ProducerRecord.of("orders", null, "x".getBytes(UTF_8)))
                        .join();
            }
            awaitReport(
                    0,
                    address,
                    report -> assertThat(report)
                            .contains("1 topics have one copy of each record: single")
                            .contains("queue group orders/billing has 1 records ready, but no members")
                            .doesNotContain("PROBLEM"));

            cluster.kill(2);
            awaitReport(
                    1,
                    address,
                    report -> assertThat(report)
                            .contains("PROBLEM  node 2 does not answer")
                            .contains("4 partitions have too few working replicas"));
        }
        cluster.passed();
        cluster.close();
    }

    /** On a slow machine the first report may be of a cluster that is not ready yet. */
    private static void awaitReport(int exitCode, String address, Consumer<String> check) {
        long deadline = System.nanoTime() + TestCluster.PATIENCE.toNanos();
        while (true) {
            try {
                check.accept(CommandLineRun.run(exitCode, "doctor", address));
                return;
            } catch (AssertionError e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
            }
        }
    }

    @Test
    void shouldExamineAMachineBeforeANodeIsStarted() throws Exception {
        Path config = folder.resolve("holdfast.yaml");
        Path data = folder.resolve("data");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Files.writeString(
                    config,
                    "node:\n  id: 1\n  host: 127.0.0.1\n  data-dir: " + data + "\n"
                            + "listen:\n  host: 127.0.0.1\n  api-port: " + FreePort.find()
                            + "\n  raft-port: " + FreePort.find() + "\n  http-port: " + FreePort.find()
                            + "\n  node-port: " + FreePort.find() + "\n");
            assertThat(CommandLineRun.run(0, "doctor", "--config", config.toString()))
                    .contains("the settings are valid", "a flush of 4 KiB takes", "the ports are free")
                    .doesNotContain("PROBLEM");
            assertThat(data).as("it leaves nothing behind").doesNotExist();
            assertThat(CommandLineRun.run(
                            1,
                            "doctor",
                            "--config",
                            config.toString(),
                            "--set",
                            "listen.api-port=" + taken.getLocalPort()))
                    .contains("PROBLEM  the api port");
            Files.writeString(folder.resolve("file"), "");
            assertThat(CommandLineRun.run(
                            1,
                            "doctor",
                            "--config",
                            config.toString(),
                            "--set",
                            "node.data-dir=" + folder.resolve("file")))
                    .contains("PROBLEM  the data directory");
            CommandLineRun.run(3, "doctor", "--config", config.toString(), "--set", "node.colour=red");
        }
    }
}
