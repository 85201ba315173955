package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.provider.IdentityProvider;
import io.holdfast.chaos.provider.MockProvider;
import io.holdfast.cli.security.Grantees;
import io.holdfast.client.Credentials;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.consensus.metadata.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users and permissions in files, backups and mirrors, between secured clusters that trust one identity provider. */
class UserCopiesIT {
    private static final String PASSWORD = "correct horse battery";
    private static final String FILE = """
        topics:
          orders: {}
          salaries: {}
        roles:
          shop:
            permissions: [publish topic orders, consume group billing team, publish queue /sal*]
          sso.writers:
            permissions: publish topic orders
        users:
          billing:
            roles: [shop]
            publish-rate: 1MiB
          robot:
            permissions:
              - publish topic orders
              - describe cluster
          intern:
            permissions: [consume topic salaries]
        """;

    @TempDir
    Path folder;

    private final List<Site> sites = new ArrayList<>();
    private MockProvider provider;
    private Site first;
    private Site second;
    private String key;

    private record Site(MirrorSite site, String login) {
        HoldfastClient client() {
            return site.client();
        }

        String run(int exitCode, String line) {
            return site.run(exitCode, line + " --certificates " + login);
        }

        String from() {
            return " --from " + site.address() + " --from-certificates " + login;
        }

        AutoCloseable mirror(Site source, String options) {
            return site.mirror(options + source.from() + " --certificates " + login + " *");
        }

        String users() {
            return run(0, "export --users").replaceFirst("(?s).*?\nroles:", "");
        }

        Set<String> names() {
            return Grantees.read(client(), false).keySet();
        }

        HoldfastClient connect(Credentials credentials) {
            return site.cluster().connect(site.cluster().certificates(), credentials);
        }
    }

    @BeforeEach
    void start() throws Exception {
        provider = new MockProvider();
        provider.addClient("anna", Duration.ofHours(1), List.of("writers"));
        first = newSite();
        second = newSite();
        apply(first, 0, FILE);
        first.client().security().updateUser("billing", user -> user.password(PASSWORD));
        key = first.client().security().createApiKey("robot", "", null).secret();
        assertPublishesOnlyOrders(first, token());
        first.client().security().updateUser(IdentityProvider.PREFIX + "anna", user -> user.connections(7));
    }

    private Site newSite() throws IOException {
        MirrorSite site = new MirrorSite(EmbeddedCluster.startSecured(1, provider.settings()));
        await(
                "the feature level",
                PATIENCE,
                () -> site.client().cluster().describe().featureLevel() == FeatureLevel.KNOWN);
        sites.add(new Site(site, site.cluster().certificates().resolve("admin").toString()));
        return sites.get(sites.size() - 1);
    }

    @AfterEach
    void stop() {
        sites.forEach(one -> one.site.close());
        provider.close();
    }

    private String apply(Site site, int exitCode, String yaml) throws IOException {
        return site.run(exitCode, "apply -f " + Files.writeString(folder.resolve("cluster.yaml"), yaml));
    }

    private Credentials token() {
        return Credentials.token(() -> provider.token("anna"));
    }

    private static void assertPublishesOnlyOrders(Site site, Credentials credentials) {
        try (HoldfastClient own = site.connect(credentials);
                Producer producer = own.newProducer()) {
            assertThat(producer.send(ProducerRecord.of("orders", null, new byte[1]))
                            .join()
                            .offset())
                    .isNotNegative();
            assertThatThrownBy(() -> own.topics().get("salaries")).hasMessageContaining("may not");
        }
    }

    private void assertAllLogIn(Site site) {
        List.of(token(), Credentials.password("billing", PASSWORD), Credentials.apiKey(key))
                .forEach(credentials -> assertPublishesOnlyOrders(site, credentials));
    }

    private static void assertUnknown(Site site, Credentials credentials) {
        try (HoldfastClient own = site.connect(credentials)) {
            assertThatThrownBy(() -> own.topics().list()).hasMessageContaining("check the credentials");
        }
    }

    @Test
    void shouldApplyExactlyWhatTheFileSaysOfItsGrantees() throws IOException {
        assertThat(apply(first, 0, FILE)).contains("0 changed, 7 unchanged");
        String exported = first.run(0, "export --users");
        apply(second, 0, exported);
        assertThat(second.run(0, "export --users")).isEqualTo(exported);
        assertPublishesOnlyOrders(second, token());
        assertThat(first.run(0, "export")).doesNotContain("billing");

        String change = "users:\n  billing:\n    permissions: [publish topic orders]\nroles:\n  shop:\n";
        assertThat(apply(first, 0, change))
                .contains(
                        "update user billing, publish-rate 1048576 -> none, roles [shop] -> none, grant publish topic orders")
                .contains(
                        "update role shop, revoke consume group billing team, revoke publish queue /sal*, revoke publish topic orders");
        assertThat(first.names()).contains("intern").doesNotContain("role:shop");
        assertAllLogIn(first);

        String before = first.users();
        for (String wrong : List.of(
                "password: secret",
                "permissions: [read topic orders]",
                "permissions: [publish topic]",
                "permissions: [publish exchange events]",
                "roles: shop, ops",
                "connections: many")) {
            apply(first, 3, "users:\n  new: {}\n  robot:\n    " + wrong);
        }
        apply(first, 3, "users:\n  sso.anna:\n    roles: [administrator]");
        assertThat(first.users()).isEqualTo(before);
    }

    @Test
    void shouldReadPermissionsThatAreAlignedInColumns() throws IOException {
        assertThat(apply(first, 0, FILE.replace("- publish topic orders", "- publish  topic   orders")))
                .contains("0 changed");
    }

    @Test
    void shouldMoveThePermissionWithWhichItsCallerApplies() throws IOException {
        Path certificates = first.site.cluster().certificates();
        CommandLineRun.run(0, "certificate", "create", "--out", certificates.toString(), "--user", "ci");
        Site ci = new Site(first.site, certificates.resolve("ci").toString());
        String direct = "users: {ci: {permissions: [alter cluster]}}";
        apply(first, 0, direct);

        apply(ci, 0, "roles: {a: {permissions: [alter cluster]}}\nusers: {ci: {roles: [a]}}");
        apply(ci, 0, "roles: {a: {}, b: {permissions: [alter cluster]}}\nusers: {ci: {roles: [b]}}");
        apply(ci, 0, direct);

        assertThat(apply(ci, 0, direct)).contains("0 changed");
        assertThat(first.names()).doesNotContain("role:a");
    }

    @Test
    void shouldGiveACopyNoWiderRoleAndKeepTheLastAdministrator() throws IOException {
        first.run(0, "backup create " + folder.resolve("backup"));
        apply(second, 0, "roles: {shop: {permissions: [consume topic salaries]}}");

        second.run(0, "backup restore " + folder.resolve("backup"));

        assertThat(second.names()).contains("billing");
        assertThat(second.client().security().permissions("billing")).isEmpty();
        apply(second, 1, "users: {admin: {}}");
        assertThat(second.users()).contains("administrator");
    }

    @Test
    void shouldRestoreUsersAndOnlyRequestedSecrets() throws IOException {
        String plain = folder.resolve("plain").toString();
        first.run(3, "backup create --secrets " + plain);
        first.run(0, "backup create " + plain);
        assertThat(second.run(0, "backup restore " + plain)).contains("restored 6 users and roles");
        assertThat(second.users()).isEqualTo(first.users());
        assertPublishesOnlyOrders(second, token());
        assertUnknown(second, Credentials.password("billing", PASSWORD));
        assertUnknown(second, Credentials.apiKey(key));

        Path keyFile = folder.resolve("backup.key");
        CommandLineRun.run(0, "backup", "key", "create", keyFile.toString());
        String encrypted = folder.resolve("encrypted") + " --key-file " + keyFile;
        first.run(0, "backup create --secrets " + encrypted);
        Site third = newSite();
        apply(third, 0, "users:\n  intern: {}");
        third.run(0, "backup restore " + encrypted);
        assertAllLogIn(third);
        assertThat(third.client().security().permissions("intern"))
                .as("the cluster's own")
                .isEmpty();

        first.client().security().deleteUser("intern");
        List.of("orders", "salaries").forEach(first.client().topics()::delete);
        first.run(0, "backup restore " + plain);
        assertThat(first.names()).as("its own backup brings no user back").doesNotContain("intern");
    }

    @Test
    void shouldMirrorUsersUntilAForcedPromotionAndBack() throws Exception {
        apply(second, 0, "users:\n  monitor:\n    permissions: [describe cluster]");
        try (AutoCloseable mirror = second.mirror(first, "--users --secrets")) {
            await(
                    "the users",
                    PATIENCE,
                    () -> second.users().contains("publish topic orders")
                            && second.names().contains("sso.anna"));
        }
        first.client().security().deleteUser("intern");
        apply(first, 0, "roles:\n  shop:\n    permissions: [publish topic orders]");
        assertThat(second.run(1, "mirror verify --wait 0s" + first.from() + " *"))
                .contains("user intern", "role shop");
        try (AutoCloseable mirror = second.mirror(first, "--users --secrets")) {
            await("the revocations", PATIENCE, () -> !second.users().matches("(?s).*(intern|billing team).*"));
        }
        second.run(0, "mirror promote --force *");
        assertAllLogIn(second);
        assertThat(second.client().security().permissions("monitor")).hasSize(1);
        second.client().security().deleteUser("monitor");
        assertThat(second.users()).isEqualTo(first.users());

        second.client()
                .security()
                .revoke(List.of(
                        new Permission("robot", Permission.Action.DESCRIBE, Permission.ResourceType.CLUSTER, "")));
        first.run(0, "mirror demote --save " + folder.resolve("lost.jsonl") + second.from() + " *");
        try (AutoCloseable mirror = first.mirror(second, "--users --secrets")) {
            await(
                    "the way back",
                    PATIENCE,
                    () -> Grantees.read(first.client(), false).values().stream()
                            .allMatch(
                                    one -> !one.source().isEmpty() || one.name().equals("admin")));
        }
        assertThat(first.users()).isEqualTo(second.users());
        second.client().security().updateUser("billing", user -> user.password("another password"));
        first.run(0, "mirror promote --quiet-time 1ms" + second.from() + " *");
        assertPublishesOnlyOrders(first, Credentials.password("billing", "another password"));
        assertUnknown(first, Credentials.password("billing", PASSWORD));
    }

    @Test
    void shouldRemoveCopiedSecretsThatNoMirrorKeepsCurrent() throws Exception {
        assertThat(second.run(0, "mirror run --plan" + first.from() + " *")).doesNotContain("robot");
        try (AutoCloseable mirror = second.mirror(first, "--users --secrets")) {
            await("the key", PATIENCE, () -> apiKeys(second) == 1);
        }
        try (AutoCloseable mirror = second.mirror(first, "--users")) {
            await("the removal of the key", PATIENCE, () -> apiKeys(second) == 0);
        }
        assertUnknown(second, Credentials.apiKey(key));
    }

    @Test
    void shouldLeaveRestoredUsersAloneWhenItPromotesATopic() throws Exception {
        first.run(0, "backup create " + folder.resolve("backup"));
        second.run(0, "backup restore " + folder.resolve("backup"));
        second.client().security().deleteUser("intern");
        first.client().topics().create("later", 1, 1);

        second.run(0, "mirror promote --quiet-time 1ms" + first.from() + " " + mirrored("later"));

        assertThat(second.names()).doesNotContain("intern");
        first.client().security().deleteUser("robot");
        first.client().topics().create("last", 1, 1);
        try (AutoCloseable mirror =
                second.site.mirror("--users" + first.from() + " --certificates " + second.login + " last")) {
            await(
                    "a mirror that is asked for the users",
                    PATIENCE,
                    () -> !second.names().contains("robot"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeavePromotedUsersAloneWhenItPromotesALaterTopic(boolean isForced) throws Exception {
        try (AutoCloseable mirror = second.mirror(first, "--users --secrets")) {
            await("the users", PATIENCE, () -> second.users().equals(first.users()));
        }
        second.run(0, "mirror promote " + (isForced ? "--force" : "--quiet-time 1ms" + first.from()) + " *");
        second.client().security().deleteUser("intern");
        second.client().security().updateUser("billing", user -> user.password("another password"));
        first.client().topics().create("later", 1, 1);

        second.run(0, "mirror promote --quiet-time 1ms" + first.from() + " " + mirrored("later"));

        assertThat(second.names()).doesNotContain("intern");
        assertUnknown(second, Credentials.password("billing", PASSWORD));
        assertPublishesOnlyOrders(second, Credentials.apiKey(key));
    }

    @Test
    void shouldCopyTheLastUsersWithTheLastTopic() throws Exception {
        try (AutoCloseable mirror = second.mirror(first, "--users")) {
            await("the users", PATIENCE, () -> second.users().equals(first.users()));
        }
        second.run(0, "mirror promote --quiet-time 1ms" + first.from() + " orders");
        first.client().security().deleteUser("intern");

        second.run(0, "mirror promote --quiet-time 1ms" + first.from() + " salaries");

        assertThat(second.names()).doesNotContain("intern");
    }

    private String mirrored(String topic) throws Exception {
        try (AutoCloseable mirror =
                second.site.mirror(first.from().trim() + " --certificates " + second.login + " " + topic)) {
            await("the mirror", PATIENCE, () -> second.run(0, "topic list").contains(topic));
        }
        return topic;
    }

    @Test
    void shouldKeepTheSecretsOfTheFormerSourceThatItsCopyNeverHad() throws Exception {
        try (AutoCloseable mirror = second.mirror(first, "--users")) {
            await("the users", PATIENCE, () -> second.names().equals(first.names()));
        }
        Path certificates = first.site.cluster().certificates();
        CommandLineRun.run(0, "certificate", "create", "--out", certificates.toString(), "--user", "reader");
        apply(
                first,
                0,
                "users:\n  reader:\n    permissions: [describe cluster, alter topic *, consume topic *, describe topic *, describe group * *]");
        second.run(
                1,
                "mirror promote --quiet-time 1ms --timeout 5s --from " + first.site.address() + " --from-certificates "
                        + certificates.resolve("reader") + " *");
        assertPublishesOnlyOrders(first, token()); // a login that cannot read the users has demoted nothing
        second.run(0, "mirror promote --quiet-time 1ms" + first.from() + " *");
        second.client().security().updateUser("billing", user -> user.password("another password"));
        var revoked = second.client().security().createApiKey("intern", "", null);

        try (AutoCloseable mirror = first.mirror(second, "--users --secrets")) {
            await(
                    "the way back",
                    PATIENCE,
                    () -> Grantees.read(first.client(), false).values().stream()
                            .allMatch(
                                    one -> !one.source().isEmpty() || one.name().equals("admin")));
        }
        second.client().security().deleteApiKey("intern", revoked.key().id());
        first.run(0, "mirror promote --quiet-time 1ms" + second.from() + " *");

        assertPublishesOnlyOrders(first, Credentials.password("billing", "another password"));
        assertPublishesOnlyOrders(first, Credentials.apiKey(key));
        assertUnknown(first, Credentials.apiKey(revoked.secret()));
    }

    private static long apiKeys(Site site) {
        return site.client().security().users().stream()
                .mapToLong(user -> user.apiKeys().size())
                .sum();
    }
}
