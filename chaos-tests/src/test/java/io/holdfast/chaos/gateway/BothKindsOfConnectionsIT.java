package io.holdfast.chaos.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node while its cluster is being secured. */
class BothKindsOfConnectionsIT {
    @Test
    void shouldServeEachProtocolAndTheProbesWithAndWithoutTls() throws IOException {
        try (EmbeddedCluster cluster =
                        EmbeddedCluster.startSecured(1, List.of(RunningCluster.KAFKA, "security.plaintext=accept"));
                HoldfastClient client = cluster.connect()) {
            client.security().createUser("anna", Login.PASSWORD, List.of());
            client.topics().create("orders", 1, 1);
            for (boolean isEncrypted : List.of(true, false)) {
                Login login = new Login(cluster, "anna", isEncrypted);
                // The probes of the Helm chart use HTTPS as soon as the nodes have certificates.
                for (String path : List.of("/health/live", "/health/ready", "/metrics")) {
                    assertThat(new HttpGateway(login).send("GET", path, "").statusCode())
                            .as(path)
                            .isEqualTo(200);
                }
                for (Protocol protocol : Protocol.values()) {
                    try (Gateway gateway = protocol.open(login)) {
                        assertThat(gateway.topics())
                                .as("%s, encrypted: %s", protocol, isEncrypted)
                                .containsExactly("orders");
                    }
                }
            }
            cluster.passed();
        }
    }
}
