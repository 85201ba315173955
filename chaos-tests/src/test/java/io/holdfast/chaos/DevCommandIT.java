package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.holdfast.chaos.DocumentedShell.Job;
import io.holdfast.chaos.environment.Sandbox;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalGateway;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.record.Compression;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code holdfast dev}, with which the examples of the README begin. */
class DevCommandIT {
    private static final Pattern READY = Pattern.compile("console: (\\S+)\\s+data is in (.+), until");

    @Test
    void shouldServeAllClientsAndDeleteItsDataAtTheEnd(@TempDir Path folder) throws Exception {
        int port = FreePort.findForNodes(1);
        try (DocumentedShell shell = new DocumentedShell(folder)) {
            Job dev = shell.start("exec ./holdfast dev --port " + port);
            Matcher ready = READY.matcher("");
            RunningCluster.await("the node to serve", RunningCluster.PATIENCE, () -> {
                dev.checkRuns();
                return ready.reset(dev.printed()).find();
            });
            Path data = Path.of(ready.group(2));

            CommandLineRun.run(0, "topic", "create", "notes", "--address", "127.0.0.1:" + port);

            try (Admin kafka = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + LocalCluster.kafkaPort(port)));
                    InputStream console = URI.create(ready.group(1)).toURL().openStream()) {
                assertThat(kafka.listTopics().names().get()).containsExactly("notes");
                assertThat(console).asString(StandardCharsets.UTF_8).contains("console.js");
            }
            try (NatsClients nats = new NatsClients()) {
                assertThat(nats.connect("127.0.0.1:" + LocalGateway.NATS.port(port))
                                .getMaxPayload())
                        .isEqualTo(1 << 20);
            }
            try (AmqpClients amqp = new AmqpClients()) {
                assertThat(amqp.connect("127.0.0.1:" + LocalGateway.AMQP.port(port))
                                .getFrameMax())
                        .isEqualTo(128 << 10);
            }
            assertThat(data).isNotEmptyDirectory();
            assertThat(dev.printed()).contains("MQTT clients: 127.0.0.1:" + LocalGateway.MQTT.port(port));
            dev.process().destroy();
            dev.process().waitFor();
            assertThat(data).doesNotExist();
        }
    }

    @Test
    void shouldStartALocalClusterWithoutThePortsThatAreTaken(@TempDir Path folder) throws Exception {
        int port = FreePort.findForNodes(1);
        Path cluster = folder.resolve("cluster");
        try (ServerSocket kafka = new ServerSocket(LocalGateway.KAFKA.port(port), 1, InetAddress.getLoopbackAddress());
                ServerSocket amqp =
                        new ServerSocket(LocalGateway.AMQP.port(port), 1, InetAddress.getLoopbackAddress());
                DocumentedShell shell = new DocumentedShell(folder)) {
            Job up = shell.start("./holdfast up --nodes 1 --dir " + cluster + " --port " + port + " 2>&1");

            assertThat(up.process().waitFor()).as(up::printed).isZero();
            assertThat(up.printed())
                    .contains(
                            "port " + kafka.getLocalPort() + " is taken",
                            "port " + amqp.getLocalPort() + " is taken",
                            "MQTT clients: ")
                    .doesNotContain("Kafka's clients: ", "AMQP clients: ");
        } finally {
            LocalCluster.find(cluster).kill();
        }
    }

    /** The launcher gives short commands no log, so Netty writes to the terminal. */
    @Test
    void shouldNotWarnOfAMissingHardwareAddress(@TempDir Path folder) throws Exception {
        assumeThat(Sandbox.command())
                .as("needs network namespaces: run as root on Linux, or allow user namespaces")
                .isNotEmpty();
        try (DocumentedShell shell = new DocumentedShell(folder)) {
            assertThat(shell.run("JAVA_TOOL_OPTIONS=-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider"
                            + " unshare -rn ./holdfast topic list || true"))
                    .contains("holdfast topic list: ")
                    .doesNotContain("hardware address");
        }
    }

    @Test
    void shouldTakeCompressedRecordsWithDockersSharedMemoryAndANoexecTemporaryFolder(@TempDir Path folder)
            throws Exception {
        assumeThat(Sandbox.command())
                .as("needs mount namespaces: run as root on Linux, or allow user namespaces")
                .isNotEmpty();
        int port = FreePort.findForNodes(1);
        String temporary = Files.createDirectory(folder.resolve("hardened")).toString();
        try (DocumentedShell shell = new DocumentedShell(folder)) {
            Job dev = shell.start("exec unshare -rm sh -c 'mount -t tmpfs -o noexec,size=64m shm /dev/shm"
                    + " && mount -t tmpfs -o noexec tmp " + temporary
                    + " && JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=" + temporary + " exec ./holdfast dev --port " + port
                    + "'");
            RunningCluster.await("the node to serve", RunningCluster.PATIENCE, () -> {
                dev.checkRuns();
                return dev.printed().contains("data is in " + temporary);
            });

            try (HoldfastClient client = HoldfastClient.connect("127.0.0.1:" + port)) {
                client.topics().create("notes", 1, 1);
                for (Compression format : Compression.values()) {
                    try (Producer producer = client.newProducer(
                            ProducerSettings.builder().compression(format).build())) {
                        assertThat(producer.send(ProducerRecord.of("notes", null, new byte[10_000])))
                                .succeedsWithin(RunningCluster.PATIENCE);
                    }
                }
            }
        }
    }
}
