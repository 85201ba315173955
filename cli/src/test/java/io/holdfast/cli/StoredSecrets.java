package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ClientSettings;
import io.holdfast.client.Credentials;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** From level 5 on: a user with a password and an API key, for an encrypted backup with secrets. */
final class StoredSecrets {
    private static final String USER = "anna";
    private static final String PASSWORD = "the password of a fixture";
    private static final String TOPIC = "api-key";

    private StoredSecrets() {}

    /** Creates the key file of the backup in this folder. */
    static Path keyFile(Path folder) throws IOException {
        return Files.writeString(folder.resolve("backup.key"), "01".repeat(32));
    }

    /** The node chooses the API key, so a topic keeps it for the test. The user may read that topic through a role. */
    static void write(HoldfastClient client) {
        client.security().createUser(USER, PASSWORD, List.of("staff"));
        client.security()
                .grant(List.of(
                        new Permission("role:staff", Permission.Action.CONSUME, Permission.ResourceType.TOPIC, TOPIC)));
        String apiKey = client.security().createApiKey(USER, "fixture", null).secret();
        client.topics().create(TOPIC, 1, 1);
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(TOPIC, null, apiKey.getBytes(UTF_8)))
                    .join();
        }
    }

    static void assertBothLogIn(String address, Path certificates) {
        List<String> apiKey = read(address, certificates, Credentials.password(USER, PASSWORD));
        assertThat(read(address, certificates, Credentials.apiKey(apiKey.getFirst())))
                .isEqualTo(apiKey);
    }

    private static List<String> read(String address, Path certificates, Credentials credentials) {
        try (HoldfastClient user = HoldfastClient.connect(ClientSettings.builder(address)
                .certificates(certificates)
                .credentials(credentials)
                .build())) {
            return StoredState.values(user, TOPIC);
        }
    }
}
