package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ClientSettings;
import io.holdfast.client.Credentials;
import io.holdfast.client.HoldfastClient;
import io.holdfast.node.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserPasswordTest {
    private final String host = OneNode.newHost();

    @TempDir
    Path keys;

    @Test
    void shouldTakeThePasswordFromOneLineOfInput(@TempDir Path data) throws Exception {
        CommandRun.output("certificate", "create", "--out", keys.toString(), host);
        try (Node node = OneNode.start(data, host, "security.certificates=" + keys)) {
            assertThat(user("\ufeffthe first password\r\n", "create").code()).isZero();
            logIn("the first password");

            assertThat(user("the second password", "update").code()).isZero();
            logIn("the second password");
            assertThatThrownBy(() -> logIn("the first password")).hasMessageContaining("password");
        }
    }

    @Test
    void shouldRefuseAnUnclearPasswordWithoutShowingIt() {
        for (String input : List.of("", "\n", "top secret\nand more\n")) {
            assertThat(user(input, "create").err()).contains("exactly one line").doesNotContain("top secret");
        }
        assertThat(user("top secret", "create", "--password-prompt").err()).contains("choose --password-prompt or");
        assertThat(user("top secret", "update", "--no-password").err()).contains("choose a new password or");
    }

    private CommandRun user(String input, String command, String... options) {
        List<String> all = new ArrayList<>(List.of("user", command, "anna", "--password-stdin"));
        all.addAll(List.of("--address=" + host + ":7400", "--certificates=" + keys.resolve("admin")));
        all.addAll(List.of(options));
        return CommandRun.withInput(input.getBytes(UTF_8), all.toArray(String[]::new));
    }

    private void logIn(String password) {
        ClientSettings settings = ClientSettings.builder(host + ":7400")
                .certificates(keys)
                .credentials(Credentials.password("anna", password))
                .build();
        try (HoldfastClient anna = HoldfastClient.connect(settings)) {
            assertThat(anna.topics().list()).isEmpty();
        }
    }
}
