package io.holdfast.node.subject.live;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The settings of a {@link LiveBus}, besides the node's limits.
 *
 * @param exactInterestsMax how many interests the node announces before it uses wider filters
 * @param confirmTimeout how long a subscription waits for other nodes
 */
record LiveSettings(int exactInterestsMax, Duration confirmTimeout, LongSupplier nanos) {
    static final LiveSettings DEFAULT = new LiveSettings(50_000, Duration.ofSeconds(1), System::nanoTime);
}
