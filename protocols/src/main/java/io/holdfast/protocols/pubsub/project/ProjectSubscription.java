package io.holdfast.protocols.pubsub.project;

import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.SubscriptionEntry;

/**
 * A Pub/Sub subscription of a project, as it was at the time of the lookup.
 *
 * @param group name of its queue group in Holdfast
 * @param entry made up from the name if the group has none
 */
public record ProjectSubscription(
        ProjectTopic topic, String group, long groupId, long version, QueueConfig config, SubscriptionEntry entry) {
    public boolean keepsKeysInOrder() {
        return config.getOrder() == QueueOrder.QUEUE_ORDER_KEYED
                || config.getOrder() == QueueOrder.QUEUE_ORDER_KEYED_PARK_FAILED;
    }
}
