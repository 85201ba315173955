package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.UserConnections.Connection;
import io.holdfast.v1.ErrorReason;
import org.junit.jupiter.api.Test;

class UserConnectionsTest {
    private static final Principal ANNA = Principal.ofUser("anna");

    private final UserConnections connections = new UserConnections();

    @Test
    void shouldRefuseConnectionsAboveTheLimit() {
        connections.limitBy(user -> user.equals("anna") ? 2 : 0);
        Connection first = connections.opened();
        first.usedBy(ANNA);
        first.usedBy(ANNA);
        connections.opened().usedBy(ANNA);
        Connection third = connections.opened();
        assertThatThrownBy(() -> third.usedBy(ANNA))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED));
        third.usedBy(Principal.ofUser("ben"));
        first.usedBy(ANNA);

        first.closed();
        third.usedBy(ANNA);
        assertThat(connections.of("anna")).isEqualTo(2);
    }

    /** A client makes several calls at a time. The lookup of the limit is where the second one overtakes the first. */
    @Test
    void shouldRefuseACallThatArrivesWhileAnotherOfItsConnectionIsChecked() {
        connections.opened().usedBy(ANNA);
        Connection second = connections.opened();
        connections.limitBy(user -> {
            connections.limitBy(same -> 1);
            assertThatThrownBy(() -> second.usedBy(ANNA)).isInstanceOf(Refusal.class);
            return 1;
        });

        assertThatThrownBy(() -> second.usedBy(ANNA)).isInstanceOf(Refusal.class);
        assertThat(connections.of("anna")).isEqualTo(1);
    }

    @Test
    void shouldForgetClosedConnections() {
        Connection connection = connections.opened();
        connection.usedBy(ANNA);
        connection.usedBy(Principal.ofUser("ben"));
        connection.closed();
        connection.closed();
        connection.usedBy(ANNA); // a call that arrived before the connection was closed
        assertThat(connections.of("anna")).isZero();
        assertThat(connections.of("ben")).isZero();
    }

    @Test
    void shouldNotCountNodes() {
        Connection connection = connections.opened();
        connection.usedBy(Principal.ofNode(1));
        connection.usedBy(Principal.ANONYMOUS);
        assertThat(connections.of(Principal.ofNode(1).name())).isZero();
    }
}
