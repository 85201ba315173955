package io.holdfast.node.gateway.http;

import java.time.Duration;

/**
 * How long a client may take. Then its connection is closed.
 *
 * @param first until the headers of the first request, encryption included
 * @param idle until the headers of a later request
 * @param body until the body of a request begins, and for all of a refused one
 * @param answer without reading any of an answer
 */
record Timeouts(Duration first, Duration idle, Duration body, Duration answer) {
    static final Timeouts DEFAULT =
            new Timeouts(Duration.ofSeconds(10), Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofMinutes(1));
}
