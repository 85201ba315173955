package io.holdfast.client;

import java.time.Duration;

/**
 * The transactional id of a producer, and the timeout of its transactions.
 *
 * @param id 1 to 250 characters. Give each instance of an application its own id, and keep it over restarts. A producer fences the earlier
 *     producer with the same id
 * @param timeout the cluster aborts a transaction that is open for this long. At most the nodes' {@code transactions.timeout-max}
 */
public record TransactionSettings(String id, Duration timeout) {
    public TransactionSettings {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("timeout must be at least 1 ms");
        }
    }

    /** With a timeout of 60 s. */
    public static TransactionSettings of(String id) {
        return new TransactionSettings(id, Duration.ofSeconds(60));
    }
}
