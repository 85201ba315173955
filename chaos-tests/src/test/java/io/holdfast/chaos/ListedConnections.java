package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ConnectionFilter;
import io.holdfast.client.ConnectionSummary;
import io.holdfast.client.HoldfastClient;
import java.util.List;

/** Connections as an operator sees them. */
final class ListedConnections {
    private ListedConnections() {}

    /** Checks that the connection has published one message and holds it, and closes it. */
    static void closeHolderOfOneMessage(HoldfastClient client, String name, String protocol, String reason) {
        ConnectionSummary found = client.connections()
                .list(new ConnectionFilter(name, List.of(protocol), null), "", 0)
                .connections()
                .get(0);
        assertThat(List.of(
                        found.held(),
                        found.published().total(),
                        found.delivered().total()))
                .containsOnly(1L);
        client.connections().close(found.client().connectionId(), reason);
    }
}
