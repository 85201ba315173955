package io.holdfast.protocols.mqtt.session.delivery;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.security.UserRates;
import io.holdfast.node.subject.router.FallbackTopic;
import java.util.concurrent.CompletableFuture;

/**
 * The services that all MQTT sessions of a node use for delivery.
 *
 * @param missed records that retention has deleted before a session has read them
 */
record DeliveryContext(
        NodeContext node,
        MetadataRefresh refresh,
        UserRates rates,
        FallbackTopic fallback,
        TopicReads logs,
        TopicTails tails,
        SharedGroups shares,
        RetainedReads retained,
        ReadAheadMemory readAhead,
        Counter missed) {

    private static final int REFRESHES_MAX = 5;

    /** Waits through an election, because clients do not repeat a subscription that has failed. */
    CompletableFuture<Void> currentMetadata() {
        CompletableFuture<Void> current = refresh.refreshed();
        for (int i = 1; i < REFRESHES_MAX; i++) {
            current = current.exceptionallyCompose(failure -> refresh.refreshed());
        }
        return current;
    }

    MetadataImage image() {
        return node.state().image();
    }
}
