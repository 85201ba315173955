package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.security.CertificateAuthority;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.Credentials;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.NewApiKey;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordExplanation;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.client.TransactionStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with encryption, users and permissions. */
class SecuredClusterIT extends HealthyCluster {
    private static final String PASSWORD = "correct horse battery";

    @BeforeAll
    static void start() throws IOException {
        shareSecured(3, List.of());
        client.topics().create("orders", 3, 3);
        client.topics().create("secrets", 1, 3);
    }

    /** Certificates without one of the client's own. */
    private static Path authorityOnly(Path folder) throws IOException {
        Files.copy(cluster.certificates().resolve("ca.crt"), folder.resolve("ca.crt"));
        return folder;
    }

    private static void grant(String user, Action action, ResourceType type, String resource) {
        client.security().grant(List.of(new Permission(user, action, type, resource)));
    }

    private static void assertRefused(ErrorReason reason, ThrowingCallable call) {
        assertThatThrownBy(call).satisfies(failure -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            assertThat(cause)
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            refusal -> assertThat(refusal.reason())
                                    .as(refusal.getMessage())
                                    .isEqualTo(reason));
        });
    }

    private static void send(HoldfastClient by, String topic, String value) {
        try (Producer producer = by.newProducer()) {
            producer.send(ProducerRecord.of(topic, null, value.getBytes(UTF_8))).join();
        }
    }

    private static @Nullable ReceivedRecord first(HoldfastClient by, String topic) {
        try (Reader reader = by.newReader(ReaderSettings.of(topic))) {
            return reader.poll(Duration.ofSeconds(60));
        }
    }

    @Test
    void shouldAskForPermissionsOnTransactionalIds(@TempDir Path folder) throws IOException {
        client.topics().create("ledger", 1, 3);
        client.security().createUser("clerk", PASSWORD, List.of());
        grant("clerk", Action.PUBLISH, ResourceType.TOPIC, "ledger");
        grant("clerk", Action.PUBLISH, ResourceType.PRODUCER, "clerk-*");
        client.newTransactionalProducer("auditor").close();
        try (HoldfastClient clerk = cluster.connect(authorityOnly(folder), Credentials.password("clerk", PASSWORD));
                Producer producer = clerk.newTransactionalProducer("clerk-1")) {
            Transaction transaction = producer.beginTransaction();
            transaction.send(ProducerRecord.of("ledger", null, new byte[1]));
            transaction.commit();

            RunningCluster.await("the record", RunningCluster.PATIENCE, () -> first(client, "ledger") != null);
            assertThat(clerk.transactions().list())
                    .extracting(TransactionStatus::id)
                    .containsExactly("clerk-1");
            assertRefused(ErrorReason.PERMISSION_DENIED, () -> clerk.newTransactionalProducer("auditor"));
            assertRefused(
                    ErrorReason.PERMISSION_DENIED, () -> clerk.transactions().abort("clerk-1"));
        }
    }

    @Test
    void shouldHideTheIdOfAnOpenTransaction(@TempDir Path folder) throws IOException {
        client.topics().create("payroll", 1, 3);
        client.queueGroups()
                .create("payroll", "payers", QueueGroupConfig.builder().build());
        client.security().createUser("viewer", PASSWORD, List.of());
        grant("viewer", Action.DESCRIBE, ResourceType.TOPIC, "payroll");
        grant("viewer", Action.DESCRIBE, ResourceType.GROUP, "payers");
        grant("viewer", Action.DESCRIBE, ResourceType.CLUSTER, "");
        TopicPartition partition = TopicPartition.of("payroll", 0);
        try (HoldfastClient viewer = cluster.connect(authorityOnly(folder), Credentials.password("viewer", PASSWORD));
                Producer producer = client.newTransactionalProducer(
                        new TransactionSettings("bonus", Duration.ofMinutes(10)),
                        ProducerSettings.builder().build());
                Transaction transaction = producer.beginTransaction()) {
            transaction.send(ProducerRecord.of("payroll", null, new byte[1])).join();
            RunningCluster.await(
                    "the transaction on a replica",
                    RunningCluster.PATIENCE,
                    () -> oldestTransactions(client, partition).equals(List.of("bonus")));

            assertThat(oldestTransactions(viewer, partition)).containsExactly("");
            assertThat(client.queueGroups().explain(partition, 0, "payers").transactionalId())
                    .isEqualTo("bonus");
            RecordExplanation hidden = viewer.queueGroups().explain(partition, 0, "payers");
            assertThat(hidden.transactionHold()).isEqualTo(RecordExplanation.TransactionHold.UNCOMMITTED);
            assertThat(hidden.toString()).doesNotContain("bonus");
        }
    }

    private static List<String> oldestTransactions(HoldfastClient caller, TopicPartition partition) {
        return caller.cluster().describe(cluster.address(1)).replicas().stream()
                .filter(replica -> replica.partition().topic().equals(partition.topic()))
                .map(ReplicaDescription::oldestTransaction)
                .toList();
    }

    @Test
    void shouldAllowOnlyWhatIsGranted(@TempDir Path folder) throws IOException {
        client.security().createUser("billing", PASSWORD, List.of());
        try (HoldfastClient billing =
                cluster.connect(authorityOnly(folder), Credentials.password("billing", PASSWORD))) {
            assertThat(billing.topics().list("")).isEmpty();
            assertRefused(ErrorReason.PERMISSION_DENIED, () -> send(billing, "orders", "no"));
            assertRefused(ErrorReason.PERMISSION_DENIED, () -> billing.topics().create("mine", 1, 3));
            assertRefused(
                    ErrorReason.PERMISSION_DENIED, () -> billing.security().users());

            grant("billing", Action.PUBLISH, ResourceType.TOPIC, "ord*");
            send(billing, "orders", "yes");
            assertThat(billing.topics().list("")).extracting(Topic::name).containsExactly("orders");
            assertRefused(ErrorReason.PERMISSION_DENIED, () -> first(billing, "orders"));
            assertRefused(ErrorReason.PERMISSION_DENIED, () -> send(billing, "secrets", "no"));
            assertThat(client.security()
                            .check("billing", Action.CONSUME, ResourceType.TOPIC, "orders")
                            .reason())
                    .contains("billing", "consume topic 'orders'");

            grant("billing", Action.CONSUME, ResourceType.TOPIC, "orders");
            assertThat(first(billing, "orders")).isNotNull();
        }
    }

    @Test
    void shouldAskForTheTopicAndTheGroup(@TempDir Path folder) throws IOException {
        client.security().createUser("worker", PASSWORD, List.of());
        client.topics().create("jobs", 1, 3);
        send(client, "jobs", "one");
        grant("worker", Action.CONSUME, ResourceType.TOPIC, "jobs");
        try (HoldfastClient worker = cluster.connect(authorityOnly(folder), Credentials.password("worker", PASSWORD))) {
            QueueConsumer refused = worker.newQueueConsumer(QueueSettings.of("jobs", "mail"));
            assertRefused(ErrorReason.PERMISSION_DENIED, () -> refused.poll(Duration.ofSeconds(60)));
            refused.close();
            GroupConsumer member = worker.newGroupConsumer(GroupConsumerSettings.of("audit", "jobs"));
            assertRefused(ErrorReason.PERMISSION_DENIED, () -> member.poll(Duration.ofSeconds(60)));
            member.close();

            grant("worker", Action.CONSUME, ResourceType.GROUP, "mail");
            try (QueueConsumer consumer = worker.newQueueConsumer(QueueSettings.of("jobs", "mail"))) {
                assertThat(consumer.poll(Duration.ofSeconds(60))).isNotNull();
            }
        }
    }

    @Test
    void shouldKnowUsersByTheirCertificates() throws IOException {
        CertificateAuthority authority = CertificateAuthority.open(cluster.certificates());
        Path certificates = authority.createClient("auditor", Duration.ofDays(1));
        try (HoldfastClient auditor = cluster.connect(certificates, null)) {
            assertRefused(ErrorReason.UNAUTHENTICATED, () -> first(auditor, "secrets"));
            client.security().createUser("auditor", null, List.of("auditors"));
            grant("role:auditors", Action.CONSUME, ResourceType.TOPIC, "*");
            send(client, "secrets", "seen");
            assertThat(first(auditor, "secrets")).isNotNull();
        }
    }

    @Test
    void shouldEndStreamsOfAUserThatIsDeleted(@TempDir Path folder) throws IOException {
        client.security().createUser("leaver", null, List.of("administrator"));
        String secret =
                client.security().createApiKey("leaver", "for a test", null).secret();
        try (HoldfastClient leaver = cluster.connect(authorityOnly(folder), Credentials.apiKey(secret));
                Reader reader = leaver.newReader(
                        ReaderSettings.builder("secrets").follow(true).build())) {
            send(client, "secrets", "before");
            assertThat(reader.poll(Duration.ofSeconds(60))).isNotNull();
            client.security().deleteUser("leaver");
            assertRefused(ErrorReason.UNAUTHENTICATED, () -> {
                while (true) {
                    reader.poll(Duration.ofSeconds(60));
                }
            });
        }
    }

    @Test
    void shouldEndStreamsWhoseCredentialsAreGone(@TempDir Path folder) throws IOException {
        client.security().createUser("robot", PASSWORD, List.of("administrator"));
        String expiring = client.security()
                .createApiKey("robot", "expires", Duration.ofSeconds(10))
                .secret();
        NewApiKey key = client.security().createApiKey("robot", "deleted", null);
        send(client, "secrets", "before");
        authorityOnly(folder);
        assertEnds(folder, Credentials.apiKey(expiring), () -> {});
        assertEnds(
                folder,
                Credentials.password("robot", PASSWORD),
                () -> client.security().updateUser("robot", user -> user.password(PASSWORD + "!")));
        assertEnds(
                folder,
                Credentials.apiKey(key.secret()),
                () -> client.security().deleteApiKey("robot", key.key().id()));
    }

    private static void assertEnds(Path folder, Credentials credentials, Runnable revoke) throws IOException {
        try (HoldfastClient robot = cluster.connect(folder, credentials);
                Reader reader = robot.newReader(
                        ReaderSettings.builder("secrets").follow(true).build())) {
            assertThat(reader.poll(Duration.ofSeconds(60))).isNotNull();
            revoke.run();
            assertRefused(ErrorReason.UNAUTHENTICATED, () -> {
                while (true) {
                    reader.poll(Duration.ofSeconds(60));
                }
            });
        }
    }

    @Test
    void shouldRefuseWrongCredentials(@TempDir Path folder, @TempDir Path foreign) throws IOException {
        client.security().createUser("careful", PASSWORD, List.of("administrator"));
        Path trusted = authorityOnly(folder);
        try (HoldfastClient wrong = cluster.connect(trusted, Credentials.password("careful", PASSWORD + "!"));
                HoldfastClient unknown = cluster.connect(trusted, Credentials.password("nobody", PASSWORD));
                HoldfastClient forged = cluster.connect(trusted, Credentials.apiKey("holdfast_careful_00_00"));
                HoldfastClient anonymous = cluster.connect(trusted, null)) {
            for (HoldfastClient one : List.of(wrong, unknown, forged, anonymous)) {
                assertRefused(ErrorReason.UNAUTHENTICATED, () -> one.cluster().describe());
            }
        }
        Path other = CertificateAuthority.open(foreign).createClient("admin", Duration.ofDays(1));
        assertRefused(ErrorReason.UNAUTHENTICATED, () -> describe(other));
        assertThatThrownBy(() -> describe(null)).hasMessageContaining("set certificates if the cluster is secured");
    }

    private static void describe(@Nullable Path certificates) {
        ClientSettings settings = ClientSettings.builder(cluster.address(1))
                .certificates(certificates)
                .requestTimeout(Duration.ofSeconds(5))
                .build();
        try (HoldfastClient one = HoldfastClient.connect(settings)) {
            one.cluster().describe();
        }
    }
}
