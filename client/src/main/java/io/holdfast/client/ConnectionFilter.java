package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects connections.
 *
 * @param search part of the id, user, address, name or library, or of the name, topic, group or queue of a consumer
 * @param protocols empty for all
 * @param stalledFor only those that have been stalled at least so long; null for all
 */
public record ConnectionFilter(
        String search, List<String> protocols, @Nullable Duration stalledFor) {
    public static final ConnectionFilter ALL = new ConnectionFilter("", List.of(), null);
}
