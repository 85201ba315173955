package io.holdfast.protocols.pubsub.delivery;

import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.ReceivedMessage;
import io.grpc.Status.Code;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.protocols.pubsub.project.ProjectSubscription;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.protocols.pubsub.resource.ResourceLookup;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.util.List;

/** Builds the poll of a Pub/Sub subscription's group, and converts its records to messages, for Pull and StreamingPull. */
final class SubscriptionPolls {
    static final int MESSAGES_MAX = 1000;

    private SubscriptionPolls() {}

    /** @throws io.holdfast.consensus.Refusal if the subscription has nothing to pull */
    static ProjectSubscription pullable(ProjectSubscription subscription) {
        if (subscription.config().hasPush()) {
            throw PubSubErrors.of(
                    Code.FAILED_PRECONDITION, "remove the push_config first: this subscription pushes its messages");
        }
        return ResourceLookup.attached(subscription);
    }

    /** @param client names the member for operators */
    static PollRequest.Builder request(ProjectSubscription subscription, String client) {
        return PollRequest.newBuilder()
                .setTopic(subscription.topic().name())
                .setGroup(subscription.group())
                .setMember("pubsub-" + client)
                .setRecordsMax(MESSAGES_MAX)
                .setFollowingMax(MESSAGES_MAX);
    }

    static List<ReceivedMessage> messages(ProjectSubscription subscription, PollResponse response) {
        boolean showsAttempts = subscription.config().hasDeadLetterTopic();
        return response.getDeliveriesList().stream()
                .map(delivery -> ReceivedMessage.newBuilder()
                        .setAckId(Acknowledgements.ackId(delivery.getLeaseToken()))
                        .setDeliveryAttempt(showsAttempts ? delivery.getFailureCount() + 1 : 0)
                        .setMessage(message(delivery.getRecord()))
                        .build())
                .toList();
    }

    private static PubsubMessage message(StoredRecord stored) {
        Record record = stored.getRecord();
        PubsubMessage.Builder message = PubsubMessage.newBuilder()
                .setMessageId(RecordAttributes.id(stored))
                .setPublishTime(stored.getAppendTime())
                .setData(record.getValue())
                .setOrderingKey(RecordAttributes.orderingKey(record));
        RecordAttributes.attributes(record).forEach(message::putAttributes);
        return message.build();
    }
}
