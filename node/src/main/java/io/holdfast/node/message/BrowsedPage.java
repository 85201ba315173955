package io.holdfast.node.message;

import io.holdfast.v1.QueuedRecord;
import io.holdfast.v1.RecordPhase;
import java.util.List;

/**
 * Messages that stay in their queue.
 *
 * @param next the token of the next page; empty after the last one. A page before that can have no messages
 */
public record BrowsedPage(List<Entry> messages, String next) {
    /** @param deliveryCount as its present or its next consumer sees it */
    public record Entry(BrokerMessage message, int deliveryCount) {}

    public static int deliveryCount(QueuedRecord queued) {
        return queued.getDeliveryCount() + (queued.getPhase() == RecordPhase.RECORD_PHASE_LEASED ? 0 : 1);
    }
}
