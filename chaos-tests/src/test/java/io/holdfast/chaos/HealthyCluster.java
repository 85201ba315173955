package io.holdfast.chaos;

import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;

/**
 * Tests of a class that share a cluster in this JVM and a client, and damage no node. Only the set-up or the last test may stop one,
 * unless the class extends {@link CrashingCluster}.
 */
abstract class HealthyCluster {
    static EmbeddedCluster cluster;
    static HoldfastClient client;

    /** To be called before all tests of the class. */
    static void share(int nodes, List<String> extraYaml) throws IOException {
        cluster = EmbeddedCluster.start(nodes, extraYaml);
        client = cluster.connect();
    }

    /** The same for a cluster that checks users. The client is its administrator. */
    static void shareSecured(int nodes, List<String> settings) throws IOException {
        cluster = EmbeddedCluster.startSecured(nodes, settings);
        client = cluster.connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }
}
