package io.holdfast.protocols.queues.temporary;

import io.holdfast.internal.v1.SharedMessage;
import io.holdfast.internal.v1.TemporaryMessage;
import io.holdfast.node.message.BrokerMessage;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps the large AMQP and STOMP messages that the other end of a link has sent once for several uses: see {@link SentMessages}. Any thread. */
final class ReceivedMessages {
    private final Map<Long, BrokerMessage> byNumber = new ConcurrentHashMap<>();

    /** Keeps or forgets a message. Returns the change of the memory. */
    long apply(SharedMessage shared) {
        if (!shared.hasMessage()) {
            return -QueuedMessage.bytesOf(Objects.requireNonNull(byNumber.remove(shared.getNumber())));
        }
        BrokerMessage message = LinkMessages.read(shared.getMessage());
        byNumber.put(shared.getNumber(), message);
        return QueuedMessage.bytesOf(message);
    }

    BrokerMessage read(TemporaryMessage sent) {
        return sent.getShared() == 0 ? LinkMessages.read(sent) : Objects.requireNonNull(byNumber.get(sent.getShared()));
    }

    int size() {
        return byNumber.size();
    }
}
