package io.holdfast.client;

import java.util.List;

/**
 * A connection, and what its client receives.
 *
 * @param consumers at most 200, those that are stalled longest first
 * @param subscriptions to subjects; at most 1,000
 */
public record ConnectionDescription(
        ConnectionSummary summary, List<ConnectedConsumer> consumers, List<SessionDescription.Filter> subscriptions) {}
