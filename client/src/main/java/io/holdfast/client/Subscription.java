package io.holdfast.client;

import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.SubjectMessages;
import io.holdfast.v1.MissedRecords;
import io.holdfast.v1.SubscribeResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Gets the messages that match its filters. Subjects with a home are followed in the log: in order within a partition, and without loss.
 * Other subjects are delivered live, at most once. When its node fails, the subscription continues at another one. A {@link
 * SubscriptionListener} learns where messages may be missing. Not thread-safe, except for {@link #close}.
 */
public final class Subscription implements AutoCloseable, Iterable<ReceivedMessage> {
    private final SubscribeStream stream;
    private final SubscriptionListener listener;
    private List<String> topics = List.of();
    private SubscribeResponse current = SubscribeResponse.getDefaultInstance();
    private int nextInCurrent;
    private @Nullable String position;
    private volatile boolean closed;

    Subscription(SubscribeStream stream, SubscriptionListener listener, @Nullable String after) {
        this.stream = stream;
        this.listener = listener;
        this.position = after;
    }

    /** Returns when the cluster knows the subscription. */
    void open() {
        try {
            SubscribeResponse first = stream.open();
            topics = List.copyOf(first.getSubscribed().getTopicsList());
            if (first.getMessagesCount() == 0) {
                passed(first);
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** The homes that the subscription followed at its start. Empty if it got all messages live then. */
    public List<String> topics() {
        return topics;
    }

    /**
     * The next message. Null if none arrives in time, or if the subscription is closed.
     *
     * @throws HoldfastException if the subscription cannot continue, for example because a permission was revoked
     */
    public @Nullable ReceivedMessage poll(Duration timeout) {
        long begun = System.nanoTime();
        long timeoutNanos = Timeouts.limited(timeout).toNanos();
        while (!closed) {
            if (nextInCurrent < current.getMessagesCount()) {
                ReceivedMessage message = SubjectMessages.fromProto(current.getMessages(nextInCurrent++));
                if (nextInCurrent == current.getMessagesCount()) {
                    passed(current);
                }
                return message;
            }
            SubscribeStream.Event event = stream.next(timeoutNanos - (System.nanoTime() - begun));
            if (event == null) {
                return null;
            } else if (event instanceof SubscribeStream.Response arrived) {
                begin(arrived.response());
            } else if (event instanceof SubscribeStream.Disconnected lost) {
                listener.disconnected(lost.cause());
            } else {
                listener.reconnected();
            }
        }
        return null;
    }

    private void begin(SubscribeResponse response) {
        current = response;
        nextInCurrent = 0;
        if (response.getMessagesCount() == 0) {
            passed(response);
        }
        if (response.getDropped() > 0) {
            listener.dropped(response.getDropped());
        }
        for (MissedRecords missed : response.getMissedList()) {
            listener.missed(
                    CommonMessages.fromProto(missed.getPartition()), missed.getFromOffset(), missed.getUntilOffset());
        }
    }

    private void passed(SubscribeResponse response) {
        if (!response.getPosition().isEmpty()) {
            position = response.getPosition();
        }
    }

    /**
     * Where a later subscription with the same filters can continue: see {@link SubscriptionSettings#after}. It gets every stored message
     * that {@link #poll} has not returned yet. Messages arrive in groups, so it may also get some of the last ones again. Null if there is no
     * position, as in a live subscription.
     */
    public @Nullable String position() {
        return position;
    }

    /** Blocks for each message. It ends when the subscription is closed. */
    @Override
    public Iterator<ReceivedMessage> iterator() {
        return new Iterator<>() {
            private @Nullable ReceivedMessage ready;

            @Override
            public boolean hasNext() {
                while (ready == null && !closed) {
                    ready = poll(Duration.ofMinutes(1));
                }
                return ready != null;
            }

            @Override
            public ReceivedMessage next() {
                if (!hasNext() || ready == null) {
                    throw new NoSuchElementException();
                }
                ReceivedMessage message = ready;
                ready = null;
                return message;
            }
        };
    }

    boolean isClosed() {
        return closed;
    }

    /** Any thread may call it. A {@link #poll} that waits returns null. */
    @Override
    public void close() {
        closed = true;
        stream.close();
    }
}
