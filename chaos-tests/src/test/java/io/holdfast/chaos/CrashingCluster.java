package io.holdfast.chaos;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Tests of a class that share three nodes in this JVM and a client, and kill nodes. All nodes run when a test begins. */
abstract class CrashingCluster extends HealthyCluster {
    /** To be called before all tests of the class. */
    static void share(List<String> extraYaml) throws IOException {
        share(3, extraYaml);
    }

    @BeforeEach
    void startKilled() {
        cluster.startKilled();
    }
}
