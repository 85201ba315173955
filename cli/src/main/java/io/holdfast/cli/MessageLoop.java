package io.holdfast.cli;

import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.Subscription;
import io.holdfast.client.SubscriptionListener;
import io.holdfast.client.SubscriptionSettings;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.util.function.Predicate;

/** Subscribes and prints messages, until a count or Ctrl-C. Says on standard error when it is subscribed, and where messages are missing. */
final class MessageLoop implements SubscriptionListener {
    private static final Duration PATIENCE = Duration.ofMillis(200);

    private final MessagePrinter out;
    private final UntilInterrupted interrupt;

    MessageLoop(MessagePrinter out, UntilInterrupted interrupt) {
        this.out = out;
        this.interrupt = interrupt;
    }

    /** @param take gets each message first, and returns whether to print and count it */
    void run(HoldfastClient client, SubscriptionSettings settings, long count, Predicate<ReceivedMessage> take) {
        try (Subscription subscription = client.subjects().subscribe(settings, this)) {
            note("subscribed to " + String.join(" ", settings.filters()) + how(settings, subscription));
            RecordDecoder decoder = out.decoder(client);
            long printed = 0;
            while (printed < count && !interrupt.isWanted()) {
                ReceivedMessage message = subscription.poll(Duration.ZERO);
                if (message == null) {
                    out.flush();
                    message = subscription.poll(PATIENCE);
                }
                if (message != null && take.test(message)) {
                    out.print(message, decoder);
                    printed++;
                }
            }
        } finally {
            out.flush();
        }
    }

    private static String how(SubscriptionSettings settings, Subscription subscription) {
        if (settings.group() != null) {
            return ", in the live group " + settings.group();
        }
        if (settings.live()) {
            return ", live";
        }
        return subscription.topics().isEmpty()
                ? ", live: no topic stores these subjects"
                : "; stored messages come from " + String.join(", ", subscription.topics());
    }

    @Override
    public void dropped(long messages) {
        note("the node dropped " + messages + " live messages, because this subscriber is too slow");
    }

    @Override
    public void missed(TopicPartition partition, long fromOffset, long untilOffset) {
        note("offsets " + fromOffset + " to " + (untilOffset - 1) + " of " + partition
                + " were deleted before they could be printed");
    }

    @Override
    public void disconnected(HoldfastException cause) {
        note("reconnecting, and live messages are lost meanwhile: " + cause.getMessage());
    }

    @Override
    public void reconnected() {
        note("subscribed again");
    }

    /** After the messages before it. */
    private void note(String text) {
        out.flush();
        Output.error(text);
    }
}
