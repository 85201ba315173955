package io.holdfast.protocols.kafka;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;

/**
 * Checks the permission to read one topic of a Kafka request. Kafka has one code for a topic that a client may not read, whatever the reason.
 */
final class TopicReaders {
    private TopicReaders() {}

    /** @throws Refusal PERMISSION_DENIED if the caller may not read the topic, also if it is a system topic */
    static void check(AccessControl access, RequestContext context, String call, String topic) {
        try {
            access.check(context, call, Need.topic(Action.ACTION_CONSUME, topic));
        } catch (Refusal e) {
            throw Refusal.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED, e.message());
        }
    }
}
