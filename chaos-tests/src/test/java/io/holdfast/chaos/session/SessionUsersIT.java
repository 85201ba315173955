package io.holdfast.chaos.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.Credentials;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.SessionFilter;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who may touch a session, on one node with users. */
class SessionUsersIT {
    private static final String PASSWORD = "a password for a test";
    private static final int NOT_AUTHORIZED = 0x87;

    @Test
    void shouldKeepASessionFromOtherUsers() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.startSecured(1, List.of(RunningCluster.MQTT));
                HoldfastClient admin = cluster.connect()) {
            admin.security().createUser("ann", PASSWORD, List.of("administrator"));
            admin.security().createUser("bob", PASSWORD, List.of());

            try (Device owner = connect(cluster, "ann");
                    Device stranger = connect(cluster, "bob");
                    HoldfastClient bob =
                            cluster.connect(cluster.certificates(), Credentials.password("bob", PASSWORD))) {
                assertThat(stranger.code).isEqualTo(NOT_AUTHORIZED);
                assertThatThrownBy(() -> bob.sessions().list(SessionFilter.ALL, "", 10))
                        .hasMessageContaining("may not describe the cluster");
                assertThatThrownBy(() -> bob.sessions().delete("owned"))
                        .hasMessageContaining("may not alter the cluster");
                assertThat(owner.handOver(1, "owned/a=still here")).isZero();
                assertThat(admin.sessions().describe("owned").status().user()).isEqualTo("ann");
            }
            cluster.passed();
        }
    }

    private static Device connect(EmbeddedCluster cluster, String user) throws IOException {
        return Device.logIn(cluster, Device.named("owned", 60).cleanSession(true), user, PASSWORD);
    }
}
