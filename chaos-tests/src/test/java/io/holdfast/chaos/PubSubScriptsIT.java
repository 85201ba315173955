package io.holdfast.chaos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.QueueGroupConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Google's Pub/Sub client for Node.js. The tests are the scripts in {@code compat/pubsub/clients}. */
class PubSubScriptsIT {
    private static final Path SCRIPTS = Path.of("compat/pubsub/clients").toAbsolutePath();

    @TempDir
    Path folder;

    @BeforeEach
    void needTheClient() {
        assumeTrue(Files.exists(SCRIPTS.resolve("node_modules")), "needs npm ci in chaos-tests/compat/pubsub/clients");
    }

    @Test
    void shouldServeAsTheEmulator() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(1, List.of("push.allowed-hosts=127.0.0.1"))) {
            run(cluster, Map.of(), "delivery.mjs", "policies.mjs", "resources.mjs", "seek.mjs");
        }
    }

    @Test
    void shouldServeWithTlsAndKeys() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startSecured(1, List.of());
                HoldfastClient client = cluster.connect()) {
            client.topics().create("shop.orders", 1, 1);
            client.queueGroups()
                    .create(
                            "shop.orders",
                            "shop.billing",
                            QueueGroupConfig.builder().build());
            Map<String, String> variables = Map.of(
                    "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH",
                            cluster.certificates().resolve("ca.crt").toString(),
                    "PUBLISHER_KEY", keyOfNewUser(client, "publisher"),
                    "SUBSCRIBER_KEY", keyOfNewUser(client, "subscriber"));
            client.security().updateUser("publisher", user -> user.publishBytesPerSecond(10_000));
            client.security()
                    .grant(List.of(
                            new Permission("publisher", Action.PUBLISH, ResourceType.TOPIC, "shop.orders"),
                            new Permission("subscriber", Action.CONSUME, ResourceType.TOPIC, "shop.orders"),
                            new Permission("subscriber", Action.CONSUME, ResourceType.GROUP, "shop.billing")));

            run(cluster, variables, "secured.mjs");
        }
    }

    private static String keyOfNewUser(HoldfastClient client, String user) {
        client.security().createUser(user, null, List.of());
        return client.security().createApiKey(user, "for a test", null).secret();
    }

    private void run(RunningCluster cluster, Map<String, String> variables, String... files) throws Exception {
        ProcessBuilder node = new ProcessBuilder("node", "--test-reporter=spec", "run.mjs").directory(SCRIPTS.toFile());
        node.command().addAll(List.of(files));
        node.environment().putAll(variables);
        node.environment().put("PUBSUB_EMULATOR_HOST", cluster.address(1));
        node.environment().put("METADATA_SERVER_DETECTION", "none");
        try (StartedProgram tests = StartedProgram.start(node, folder, "Node.js")) {
            tests.awaitSuccess();
            tests.await("pass [1-9]");
        }
        cluster.passed();
    }
}
