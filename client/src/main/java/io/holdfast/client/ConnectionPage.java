package io.holdfast.client;

import java.util.List;
import java.util.Map;

/**
 * Connections, oldest first.
 *
 * @param nextPage empty on the last page
 * @param counts of all connections by protocol, whatever the filter selects
 * @param missingNodes nodes that did not answer: their connections are unknown
 */
public record ConnectionPage(
        List<ConnectionSummary> connections,
        String nextPage,
        Map<String, Integer> counts,
        List<Integer> missingNodes) {}
