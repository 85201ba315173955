package io.holdfast.protocols.nats.jetstream;

import com.google.common.collect.ObjectArrays;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one connection to the deliver subject of a consumer. */
final class PushDemand implements Demand {
    static final String FLOW_CONTROL = "$JS.FC.";
    static final String HEARTBEAT = "100 Idle Heartbeat";

    /** With flow control, the client must confirm each part of this size before it gets the part after the next. */
    private static final long WINDOW_BYTES = 1 << 20;

    /** So that the members of a deliver group share a backlog. */
    private static final int SHARED_MESSAGES_MAX = 64;

    private static final int TAKES_PER_SECOND_WHEN_LIMITED = 10;

    private final ClientInboxes inboxes;
    private final ConsumerName name;
    private final Subject subject;
    private final boolean hasFlowControl;
    private long bitsPerSecond;
    private long activeNanos = System.nanoTime();
    private long pausedUntilNanos = activeNanos;
    private long bytesInWindow;
    private long windows;
    private boolean isOver;

    /** The subject on which the client has yet to answer. */
    private @Nullable Subject unconfirmed;

    PushDemand(ClientInboxes inboxes, ConsumerName name, ConsumerDeclaration consumer) {
        this.inboxes = inboxes;
        this.name = name;
        subject = consumer.deliverSubject();
        hasFlowControl = consumer.flag("flow_control");
    }

    static boolean isWanted(ClientInboxes inboxes, ConsumerDeclaration consumer) {
        return consumer.isPush() && inboxes.isSubscribed(consumer.deliverSubject(), consumer.text("deliver_group"));
    }

    @Override
    public @Nullable Limits begin(ConsumerDeclaration consumer, long nowNanos) {
        bitsPerSecond = consumer.number("rate_limit_bps");
        if (isOver || bytesInWindow >= WINDOW_BYTES || pausedUntilNanos - nowNanos > 0) {
            return null;
        }
        long bytes = bitsPerSecond > 0
                ? Math.min(BYTES_MAX, 1 + bitsPerSecond / Byte.SIZE / TAKES_PER_SECOND_WHEN_LIMITED)
                : BYTES_MAX;
        return new Limits(
                consumer.text("deliver_group").isEmpty() ? MESSAGES_MAX : SHARED_MESSAGES_MAX, bytes, WAIT_NANOS_MAX);
    }

    @Override
    public boolean offer(LiveMessage message, long nowNanos) {
        if (!inboxes.deliver(subject, message)) {
            return false;
        }
        activeNanos = nowNanos;
        if (bitsPerSecond > 0) {
            pausedUntilNanos = nowNanos
                    + Math.max(0, pausedUntilNanos - nowNanos)
                    + TimeUnit.SECONDS.toNanos((long) Replies.size(message) * Byte.SIZE) / bitsPerSecond;
        }
        if (hasFlowControl) {
            bytesInWindow += Replies.size(message);
            askIfDue();
        }
        return true;
    }

    private void askIfDue() {
        if (unconfirmed == null && bytesInWindow >= WINDOW_BYTES) {
            bytesInWindow = 0;
            unconfirmed = Subject.parse(FLOW_CONTROL + name.tokens() + "." + ++windows);
            inboxes.answer(new LiveMessage(
                    subject,
                    unconfirmed,
                    Replies.status(subject, "100 FlowControl Request").record()));
        }
    }

    void confirmed(String answered) {
        if (unconfirmed != null && unconfirmed.toString().equals(answered)) {
            unconfirmed = null;
            askIfDue();
        }
    }

    @Override
    public long tick(ConsumerDeclaration consumer, RecordHeader @Nullable [] heartbeat, long nowNanos) {
        isOver = !isWanted(inboxes, consumer) || !consumer.deliverSubject().equals(subject);
        long period = consumer.number("idle_heartbeat");
        long next = pausedUntilNanos - nowNanos > 0 ? pausedUntilNanos - nowNanos : Long.MAX_VALUE;
        if (period <= 0 || heartbeat == null) {
            return next;
        }
        if (nowNanos - activeNanos >= period) {
            activeNanos = nowNanos;
            inboxes.answer(Replies.status(
                    subject,
                    HEARTBEAT,
                    unconfirmed == null
                            ? heartbeat
                            : ObjectArrays.concat(heartbeat, Replies.header("Nats-Consumer-Stalled", unconfirmed))));
        }
        return Math.min(next, period - (nowNanos - activeNanos));
    }

    @Override
    public boolean isOver() {
        return isOver;
    }
}
