package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.security.CertificateAuthority;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user with the permissions that the manual names for backups saves two tenants, and an administrator restores them. */
class TenantBackupIT extends TwoTenants {
    private static final String ROBOT = "robot";

    @Test
    void shouldGiveEachTenantItsOwnDataBack(@TempDir Path folder) throws Exception {
        createRobot();
        run("saved.txt");

        backup(ROBOT, "create", folder);
        client.topics().list().stream()
                .filter(topic -> !topic.name().startsWith("_ns."))
                .forEach(topic -> client.topics().delete(topic.name()));
        for (String tenant : List.of(SHOP, BANK)) {
            client.exchanges().deleteNamespace(tenant);
            client.consumerGroups().delete(tenant + ".mail");
        }
        backup("admin", "restore", folder);

        run("restored.txt");
    }

    private static void createRobot() throws Exception {
        CertificateAuthority.open(cluster.certificates()).createClient(ROBOT, Duration.ofDays(1));
        client.security().createUser(ROBOT, null, List.of());
        client.security()
                .grant(List.of(
                        new Permission(ROBOT, Action.DESCRIBE, ResourceType.CLUSTER, ""),
                        new Permission(ROBOT, Action.CONSUME, ResourceType.TOPIC, "*"),
                        new Permission(ROBOT, Action.DESCRIBE, ResourceType.GROUP, "*"),
                        new Permission(ROBOT, Action.DESCRIBE, ResourceType.EXCHANGE, "*"),
                        new Permission(ROBOT, Action.CONSUME, ResourceType.SUBJECT, ">")));
    }

    private static void run(String table) throws Exception {
        try (TenantGrpcCalls calls = new TenantGrpcCalls(cluster, TenantCallsIT.byName(EveryCallIT.calls()))) {
            assertThat(new TenantTable(table, "").run(calls)).isEmpty();
        }
    }

    private static void backup(String user, String command, Path folder) {
        CommandLineRun.run(
                0,
                "backup",
                command,
                folder.toString(),
                "--address",
                cluster.address(NODE),
                "--certificates",
                cluster.certificates().resolve(user).toString());
    }
}
