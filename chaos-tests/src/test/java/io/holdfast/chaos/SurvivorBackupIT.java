package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ClientSettings;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.Credentials;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.TransactionSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node of a secured cluster is left, and has restarted. */
class SurvivorBackupIT {
    private static final String PASSWORD = "a long password";
    private static final TopicPartition ORDERS = TopicPartition.of("orders", 0);

    @TempDir
    private Path folder;

    @Test
    void shouldBackUpWhatTheSurvivorHasAndSayWhatIsMissing() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startSecured(3, List.of())) {
            int survivor = fillAndLoseMajority(cluster);

            assertThat(run(cluster, survivor, "export")).contains("orders", "mail", "billing");
            run(cluster, survivor, "backup", "create", folder.toString());
            try (HoldfastClient guest = connect(cluster, survivor, Credentials.password("guest", PASSWORD))) {
                assertThat(guest.backups().topics()).isEmpty();
                assertThatThrownBy(() -> guest.backups().read(ORDERS, 0, 1, 1))
                        .isInstanceOfSatisfying(
                                HoldfastException.class,
                                e -> assertThat(e.reason()).isEqualTo(ErrorReason.PERMISSION_DENIED));
            }
            cluster.passed();
        }
        assertThat(description()).contains("all of single/0", "orders/0 from offset 5 on");
        assertRestores();
    }

    /** Returns the survivor. */
    private static int fillAndLoseMajority(EmbeddedCluster cluster) {
        int survivor;
        try (HoldfastClient client = cluster.connect()) {
            client.security().createUser("guest", PASSWORD, List.of());
            client.topics().create("single", 1, 1);
            client.queueGroups()
                    .create("single", "idle", QueueGroupConfig.builder().build());
            survivor = cluster.leaderOf(client, "single", 0) % 3 + 1;
            fill(client);
            try (HoldfastClient local = connect(cluster, survivor, null)) {
                await(
                        "the survivor to have everything",
                        PATIENCE,
                        () -> committed(local).equals(List.of(3L))
                                && local.backups()
                                        .highWatermarks(List.of(ORDERS))
                                        .equals(List.of(6L)));
            }
            cluster.stop(survivor); // before the client aborts its transaction
        }
        cluster.stopNodes();
        cluster.start(survivor);
        return survivor;
    }

    private static void fill(HoldfastClient client) {
        client.topics().create("orders", 1, 3);
        ProducerRecord order = ProducerRecord.of("orders", null, "order".getBytes(UTF_8));
        try (Producer producer = client.newProducer()) {
            IntStream.range(0, 5).forEach(i -> producer.send(order).join());
            producer.send(order.withDeliverAt(Instant.now().plus(Duration.ofDays(1))))
                    .join();
        }
        client.queueGroups().create("orders", "mail", QueueGroupConfig.builder().build());
        client.backups().restorePosition(ORDERS, "mail", 2, new byte[0]);
        client.consumerGroups().create("billing", ConsumerGroupConfig.builder().build());
        client.consumerGroups().seek("billing", List.of(new SeekTarget("orders", 0, Position.offset(3), "")));
        client.newTransactionalProducer(
                        new TransactionSettings("open", Duration.ofMinutes(10)), ProducerSettings.DEFAULT)
                .beginTransaction()
                .send(order)
                .join();
    }

    private void assertRestores() throws IOException {
        try (EmbeddedCluster target = EmbeddedCluster.start(1, List.of());
                HoldfastClient client = target.connect()) {
            CommandLineRun.run(0, "backup", "restore", folder.toString(), "-a", target.address(1));

            assertThat(client.topics().offset(ORDERS, Position.latest())).isEqualTo(5);
            assertThat(client.schedules().list("orders", "", 10).records()).hasSize(1);
            assertThat(client.queueGroups()
                            .describe("orders", "mail")
                            .partitions()
                            .get(0)
                            .floor())
                    .isEqualTo(2);
            assertThat(committed(client)).containsExactly(3L);
            target.passed();
        }
    }

    private static List<Long> committed(HoldfastClient client) {
        return client.consumerGroups().describe("billing").partitions().stream()
                .map(partition -> partition.committed())
                .toList();
    }

    private String description() throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".json")).toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    private static HoldfastClient connect(RunningCluster cluster, int node, Credentials credentials) {
        return HoldfastClient.connectToAnyReplica(ClientSettings.builder(cluster.address(node))
                .requestTimeout(PATIENCE)
                .certificates(administrator(cluster))
                .credentials(credentials)
                .build());
    }

    private static String run(RunningCluster cluster, int node, String... command) {
        Stream<String> options = Stream.of(
                "--any-replica",
                "-a",
                cluster.address(node),
                "--certificates",
                administrator(cluster).toString());
        return CommandLineRun.run(0, Stream.concat(Stream.of(command), options).toArray(String[]::new));
    }

    private static Path administrator(RunningCluster cluster) {
        return cluster.certificates().resolve("admin");
    }
}
