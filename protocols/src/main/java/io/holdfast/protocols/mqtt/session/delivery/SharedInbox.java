package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.message.Credit;
import io.holdfast.node.queue.feed.LeasedMessage;
import io.holdfast.node.subject.live.LiveMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The messages that the queue groups of shared subscriptions have leased to one MQTT session. Only on the thread of the session. */
final class SharedInbox {
    /** A larger number would keep messages from the other members. */
    private static final int LEASES_MAX = 100;

    final Credit credit;

    private final Runnable hasMessages;
    private final Deque<Leased> waiting = new ArrayDeque<>(0);
    private CompletableFuture<Void> emptied = CompletableFuture.completedFuture(null);

    record Leased(ActiveSubscription subscribed, LiveMessage message, LeasedMessage lease) {}

    SharedInbox(int receiveMax, Runnable hasMessages) {
        this.hasMessages = hasMessages;
        credit = new Credit(Math.min(receiveMax, LEASES_MAX));
    }

    /** Completes when the session has taken all. Their feed counts their memory. */
    CompletableFuture<Void> add(List<Leased> messages) {
        if (waiting.isEmpty() && !messages.isEmpty()) {
            emptied = new CompletableFuture<>();
        }
        waiting.addAll(messages);

        hasMessages.run();

        return emptied;
    }

    @Nullable
    OutgoingMessage poll() {
        Leased next = waiting.poll();
        if (next == null) {
            return null;
        }

        checkEmptied();
        return OutgoingMessage.of(
                next.message, SubscriptionMatch.of(next.subscribed), new OutgoingMessage.Leased(next.lease));
    }

    /** Other members get the messages. */
    void giveBack(ActiveSubscription subscribed) {
        for (Iterator<Leased> all = waiting.iterator(); all.hasNext(); ) {
            Leased one = all.next();
            if (one.subscribed.equals(subscribed)) {
                one.lease.giveBack();
                all.remove();
            }
        }
        checkEmptied();
    }

    private void checkEmptied() {
        if (waiting.isEmpty()) {
            emptied.complete(null);
        }
    }
}
