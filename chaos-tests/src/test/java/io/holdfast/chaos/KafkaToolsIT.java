package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Credentials;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's command-line tools on a secured node, with the commands of docs/protocols/kafka.md. */
class KafkaToolsIT extends HealthyCluster {
    private static final String PASSWORD = "correct-horse-battery";

    @TempDir
    Path folder;

    private DocumentedShell shell;

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of(RunningCluster.KAFKA));
        client.security().updateUser("admin", user -> user.password(PASSWORD));
    }

    @BeforeEach
    void prepareShell() throws IOException {
        shell = KafkaPrograms.shell(folder);
        Files.writeString(
                folder.resolve("admin.properties"),
                DocumentedSection.of("protocols/kafka.md", "Permissions")
                        .code("properties")
                        .replace("certs/admin", cluster.certificates().toString())
                        .replace("...", PASSWORD));
    }

    @AfterEach
    void closeShell() {
        shell.close();
    }

    @Test
    void shouldAdministerTopicsRecordsAndGroups() throws Exception {
        run("kafka-topics.sh", "--create --topic notes --partitions 1 --config retention.ms=3600000");
        assertThat(client.topics().get("notes").config().retainFor()).isEqualTo(Duration.ofHours(1));
        assertThat(run("kafka-topics.sh", "--describe --topic notes")).contains("PartitionCount: 1");

        run("seq 5 | kafka-console-producer.sh", "--topic notes");
        assertThat(run("kafka-get-offsets.sh", "--topic notes")).contains("notes:0:5");
        assertThat(run("kafka-console-consumer.sh", "--topic notes --group audit --from-beginning --max-messages 3")
                        .lines())
                .containsSubsequence("1", "2", "3");

        assertThat(run("kafka-consumer-groups.sh", "--describe --group audit")).containsPattern("notes +0 +3 +5 +2");
        run("kafka-consumer-groups.sh", "--reset-offsets --group audit --topic notes --to-offset 1 --execute");
        assertThat(client.consumerGroups().describe("audit").partitions().get(0).committed())
                .isEqualTo(1);
        run("kafka-consumer-groups.sh", "--delete --group audit");
        assertThat(client.consumerGroups().list()).isEmpty();

        assertThat(run("kafka-log-dirs.sh", "--describe --topic-list notes")).contains("notes-0");
    }

    @Test
    void shouldSetPasswordsQuotasAndPermissions() throws Exception {
        client.topics().create("orders", 1, 1);
        for (String command :
                DocumentedSection.of("protocols/kafka.md", "Permissions").commands()) {
            if (command.startsWith("kafka-")) {
                shell.run(command.replace("node-1.example:9092", cluster.kafkaAddress(1))
                        .replace("...", PASSWORD));
            }
        }
        run("kafka-acls.sh", "--add --allow-principal User:billing --operation Describe --topic orders");

        try (HoldfastClient billing = cluster.connect(authority(), Credentials.password("billing", PASSWORD))) {
            assertThat(billing.topics().list())
                    .extracting(topic -> topic.name())
                    .containsExactly("orders");
        }
        assertThat(run("kafka-configs.sh", "--describe --entity-type users --entity-name billing"))
                .contains("producer_byte_rate", "consumer_byte_rate");
    }

    /** A folder with the certificate of the authority, and none of a user. */
    private Path authority() throws IOException {
        Path authority = Files.createDirectory(folder.resolve("authority"));
        Files.copy(cluster.certificates().resolve("ca.crt"), authority.resolve("ca.crt"));
        return authority;
    }

    private String run(String tool, String arguments) throws IOException, InterruptedException {
        return shell.run(tool + " --bootstrap-server " + cluster.kafkaAddress(1) + " --command-config admin.properties "
                + arguments);
    }
}
