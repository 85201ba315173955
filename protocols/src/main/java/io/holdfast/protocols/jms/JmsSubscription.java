package io.holdfast.protocols.jms;

import io.holdfast.record.DeclaredNames;

/**
 * A named subscription to a topic.
 *
 * @param clientId empty for one that all clients share
 */
public record JmsSubscription(String clientId, String name, boolean isDurable, boolean isShared) {
    String queue() {
        String owner = clientId.isEmpty() ? "%" : clientId.replace("%", "%25").replace(":", "%3A");
        return DeclaredNames.fitting("jms-subscription:" + owner + (isDurable ? ":" : "%volatile:") + name);
    }
}
