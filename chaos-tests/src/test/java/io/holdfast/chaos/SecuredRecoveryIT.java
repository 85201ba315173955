package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.holdfast.chaos.copies.LostMajority;
import io.holdfast.client.Credentials;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.NewApiKey;
import io.holdfast.client.Permission;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.RecoveryPlan;
import io.holdfast.client.SecurityAdmin;
import io.holdfast.client.User;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.TopicServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with TLS, users and permissions loses two of its three nodes. */
class SecuredRecoveryIT {
    private static final String PASSWORD = "a long password";
    private static final int SURVIVOR = 2;

    private EmbeddedCluster cluster;

    @Test
    void shouldKeepEncryptionUsersAndPermissions(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster secured = EmbeddedCluster.startSecured(3, List.of());
                HoldfastClient admin = secured.connect()) {
            cluster = secured;
            SecurityAdmin security = admin.security();
            admin.topics().create("orders", 1, 3);
            admin.topics().create("salaries", 1, 3);
            security.createUser("shop", PASSWORD, List.of("writer"));
            security.createUser("operator", null, List.of());
            security.grant(List.of(
                    new Permission("role:writer", Permission.Action.PUBLISH, Permission.ResourceType.TOPIC, "orders"),
                    new Permission("operator", Permission.Action.OPERATE, Permission.ResourceType.CLUSTER, "")));
            Credentials shop = Credentials.password("shop", PASSWORD);
            Credentials operator = Credentials.apiKey(
                    security.createApiKey("operator", "valid", null).secret());
            NewApiKey revoked = security.createApiKey("shop", "revoked", null);
            security.deleteApiKey("shop", revoked.key().id());
            send(shop, "orders");
            List<User> users = security.users();
            List<Permission> permissions = security.permissions(null);
            LostMajority.awaitEqualReplicas(cluster, admin);
            cluster.stopNodes();

            LostMajority.recoverMetadata(cluster, SURVIVOR);
            LostMajority.awaitPlan(admin, SURVIVOR);
            assertOnlyAdministratorsRecover(shop, operator);
            LostMajority.recoverPartitions(cluster, admin, SURVIVOR, "--certificates", adminCertificates());
            assertThat(send(shop, "orders")).isEqualTo(1_000_000_001);
            LostMajority.replaceDisks(cluster, admin, SURVIVOR);
            cluster.stop(SURVIVOR); // so that the new nodes must answer

            await("the new nodes", PATIENCE, () -> security.users().equals(users));
            assertThat(security.permissions(null)).isEqualTo(permissions);
            assertThat(send(shop, "orders")).isEqualTo(1_000_000_002);
            assertRefused(
                    ErrorReason.PERMISSION_DENIED,
                    shop,
                    client -> client.topics().get("salaries"));
            Stream.of(Credentials.apiKey(revoked.secret()), Credentials.password("shop", "another password"))
                    .forEach(login -> assertRefused(
                            ErrorReason.UNAUTHENTICATED,
                            login,
                            client -> client.topics().get("orders")));
            assertThatThrownBy(() -> TopicServiceGrpc.newBlockingStub(cluster.channel(1))
                            .listTopics(ListTopicsRequest.getDefaultInstance()))
                    .as("a call without TLS")
                    .isInstanceOf(StatusRuntimeException.class);
            CommandLineRun.run(
                    0,
                    "backup",
                    "create",
                    folder.toString(),
                    "-a",
                    cluster.address(1),
                    "--certificates",
                    adminCertificates());
            cluster.passed();
        }
    }

    private void assertOnlyAdministratorsRecover(Credentials shop, Credentials operator) {
        List<Integer> lost = List.of(1, 3);
        assertRefused(
                ErrorReason.PERMISSION_DENIED,
                shop,
                client -> client.cluster().recovery().plan(lost, 0, false));
        try (HoldfastClient client = connect(operator)) {
            RecoveryPlan plan = client.cluster().recovery().plan(lost, 0, false);
            assertThat(plan.partitions())
                    .extracting(RecoveryPlan.Partition::topic)
                    .contains("orders");
            assertRefused(
                    ErrorReason.PERMISSION_DENIED,
                    operator,
                    other -> other.cluster().recovery().start(plan));
        }
    }

    private String adminCertificates() {
        return cluster.certificates().resolve("admin").toString();
    }

    private HoldfastClient connect(Credentials login) {
        return cluster.connect(cluster.certificates(), login);
    }

    /** Returns the offset. */
    private long send(Credentials login, String topic) {
        try (HoldfastClient client = connect(login);
                Producer producer = client.newProducer(
                        ProducerSettings.builder().deliveryTimeout(PATIENCE).build())) {
            return producer.send(ProducerRecord.of(topic, null, new byte[1]))
                    .join()
                    .offset();
        }
    }

    private void assertRefused(ErrorReason reason, Credentials login, Consumer<HoldfastClient> call) {
        assertThatThrownBy(() -> {
                    try (HoldfastClient client = connect(login)) {
                        call.accept(client);
                    }
                })
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
