package io.holdfast.protocols.queues.temporary;

import io.holdfast.internal.v1.SharedMessage;
import io.holdfast.internal.v1.TemporaryMessage;
import io.holdfast.node.message.BrokerMessage;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lets one end of a link send a large AMQP or STOMP message once for all its queues or consumers. The other end keeps it in
 * {@link ReceivedMessages} until its last use has ended. Any thread.
 */
final class SentMessages {
    private static final Runnable NOTHING = () -> {};

    private final Consumer<SharedMessage> link;

    // Guarded by this object.
    private final Map<BrokerMessage, Shared> shared = new IdentityHashMap<>();
    private long lastNumber;

    /** @param end must run once, after the other end has read the message */
    record Use(TemporaryMessage message, Runnable end) {}

    private static final class Shared {
        final long number;
        int uses;

        Shared(long number) {
            this.number = number;
        }
    }

    /** @param link gives an item its place in the link's order. It is called with the lock of this object */
    SentMessages(Consumer<SharedMessage> link) {

        this.link = link;
    }

    Use use(BrokerMessage message) {
        return QueuedMessage.isLarge(QueuedMessage.bytesOf(message))
                ? share(message)
                : new Use(LinkMessages.write(message), NOTHING);
    }

    private synchronized Use share(BrokerMessage message) {
        Shared one = shared.computeIfAbsent(message, first -> new Shared(++lastNumber));
        if (one.uses++ == 0) {
            link.accept(SharedMessage.newBuilder()
                    .setNumber(one.number)
                    .setMessage(LinkMessages.write(message))
                    .build());
        }
        return new Use(TemporaryMessage.newBuilder().setShared(one.number).build(), () -> endUse(message, one));
    }

    private synchronized void endUse(BrokerMessage message, Shared one) {
        if (--one.uses == 0) {
            shared.remove(message);
            link.accept(SharedMessage.newBuilder().setNumber(one.number).build());
        }
    }
}
