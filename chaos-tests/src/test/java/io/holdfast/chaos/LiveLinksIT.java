package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The streams for live messages between three nodes. */
class LiveLinksIT extends HealthyCluster {
    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
    }

    private static void awaitLinks(int node, int links) {
        await(
                links + " links of node " + node,
                PATIENCE,
                () -> cluster.metric(node, "holdfast_live_linked_nodes") == links);
    }

    private static void awaitAllLinks() {
        List.of(1, 2, 3).forEach(node -> awaitLinks(node, 2));
    }

    @Test
    void shouldLinkANodeAgainAfterItsRestart() {
        awaitAllLinks();

        cluster.stop(2); // it has opened one of its streams, and accepted the other
        awaitLinks(1, 1);
        awaitLinks(3, 1);
        cluster.start(2);

        awaitAllLinks();
    }
}
