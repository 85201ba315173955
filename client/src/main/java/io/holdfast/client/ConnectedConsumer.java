package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A consumer on a connection. A text is empty where it does not apply.
 *
 * @param name such as a consumer tag or a member id
 * @param queue the name that users gave a declared queue, or a subscription of Pub/Sub
 * @param held messages that it has got and not settled; null if that is unknown, or it has positions instead
 * @param stalledFor for so long it has held a message, and has settled none; null if it holds none
 * @param oldest up to 10 of the messages that it holds
 */
public record ConnectedConsumer(
        ConnectedClient client,
        Kind kind,
        String name,
        String topic,
        String group,
        String queue,
        @Nullable Long held,
        @Nullable Duration stalledFor,
        List<Message> oldest) {
    /** How it gets messages. */
    public enum Kind {
        /** From a queue group or a declared queue. */
        QUEUE,
        /** As a member of a consumer group. */
        MEMBER,
        /** By reading partitions. */
        READER,
        /** Through an MQTT session. */
        SESSION,
        /** In a way that this client does not know. */
        UNKNOWN
    }

    /** @param topic empty if no topic has the message; its place is then meaningless */
    public record Message(String topic, RecordPlace place, Duration heldFor) {}
}
