package io.holdfast.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IssuerSettingsTest {
    @Test
    void shouldReadNamedIssuersFromFileAndEnvironment(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("holdfast.yaml"), """
            security:
              certificates: certs
              tokens:
                issuer: https://id.example
                keys: discover
                user-prefix: sso.
                k8s:
                  issuer: https://kubernetes.example
                  keys: keys.json
            """);

        NodeConfig config =
                ConfigSource.load(file, Map.of("HOLDFAST_SECURITY_TOKENS_K8S_USER_PREFIX", "k8s."), List.of());

        assertThat(config.security().issuers())
                .extracting(TokenIssuer::issuer, TokenIssuer::keys, TokenIssuer::userPrefix, TokenIssuer::audience)
                .containsExactly(
                        tuple("https://id.example", "discover", "sso.", "holdfast"),
                        tuple("https://kubernetes.example", "keys.json", "k8s.", "holdfast"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a.keys=                                                 | set security.tokens.a.keys to discover
        a.issuer=id.example                                     | write an address
        a.issuer=http://id.example                              | use https://
        a.roles-claim=groups a.user-prefix=                     | set security.tokens.a.user-prefix
        a.roles-claim=groups a.user-prefix=ad                   | set security.tokens.a.user-prefix
        a.administrator-role=boss                               | set security.tokens.a.roles-claim
        a.audience-claim=                                       | audience-claim and user-claim
        a.clock-skew=1h                                         | at most 10m
        a.isuer=x                                               | unknown setting
        b.issuer=https://id.example b.keys=f b.user-prefix=b.   | only once
        b.issuer=other b.keys=f b.user-prefix=a.b.              | log in as the other's users
        """)
    void shouldRefuse(String changes, String message) {
        List<String> flags = new ArrayList<>(List.of("security.certificates=certs"));
        for (String one : ("a.issuer=https://id.example a.keys=discover a.user-prefix=a. " + changes).split(" ")) {
            flags.add("security.tokens." + one);
        }

        assertThatThrownBy(() -> ConfigSource.load(null, Map.of(), flags))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void shouldCheckUsersAndKeepCertificatesForLoginsInPlainText() {
        assertThatThrownBy(() -> ConfigSource.load(null, Map.of(), List.of("security.plaintext=login")))
                .hasMessageContaining("set security.certificates");
        NodeConfig.Security security = ConfigSource.load(
                        null, Map.of(), List.of("security.plaintext=login", "security.certificates=certs"))
                .security();
        assertThat(security.isEnforced()).isTrue();
        assertThat(security.acceptsPlaintext()).isTrue();
    }
}
