package io.holdfast.chaos;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Restarts each node in turn, twice, while a test writes. */
final class RollingRestart {
    private static final int ROUNDS = 2;
    /** Leaves time for leaderships to return, and for programs to fail. No result depends on it. */
    private static final Duration BETWEEN_NODES = Duration.ofSeconds(8);

    private static final Duration BETWEEN_WRITES = Duration.ofMillis(20);

    interface Write {
        void run(int number) throws Exception;
    }

    private RollingRestart() {}

    /** @return the number of writes, which count from 0 */
    static int during(EmbeddedCluster cluster, Write write) throws Exception {
        int nodes = cluster.addresses().size();
        CompletableFuture<Void> restarts = CompletableFuture.runAsync(
                () -> {
                    for (int turn = 0; turn < ROUNDS * nodes; turn++) {
                        cluster.restart(1 + turn % nodes);
                        cluster.awaitReady(1 + turn % nodes);
                        LockSupport.parkNanos(BETWEEN_NODES.toNanos());
                    }
                },
                task -> new Thread(task).start());
        int writes = 0;
        try {
            while (!restarts.isDone()) {
                write.run(writes++);
                LockSupport.parkNanos(BETWEEN_WRITES.toNanos());
            }
        } finally {
            restarts.join();
        }
        return writes;
    }
}
