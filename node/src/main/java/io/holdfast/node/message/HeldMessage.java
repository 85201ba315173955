package io.holdfast.node.message;

import io.holdfast.node.connection.HeldRecords;
import io.holdfast.v1.Record;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A message that a queue has given to one consumer. The node keeps it from others until it is settled, or until its connection or node
 * ends. Any thread.
 */
public interface HeldMessage {
    /** The longest delay that a consumer can name. JetStream has no limit, and no way to refuse a {@code nak}. */
    long DELAY_MS_MAX = Duration.ofDays(366_000).toMillis();

    BrokerMessage message();

    /** Before {@link #takeRecord} and {@link #passedOn}. */
    default int bodyBytes() {
        return message().body().size();
    }

    /** The content as the topic has it, instead of {@link #message}. It can be called only once, and only in a logged queue. */
    default Record takeRecord() {
        throw new IllegalStateException("a message that is only in memory has no record");
    }

    /** The gateway has encoded the message, and does not call {@link #message} again. A slow client then keeps no second copy on the heap. */
    default void passedOn() {}

    default HeldRecords.Place place() {
        return HeldRecords.Place.NONE;
    }

    /** In its partition, if its queue is logged. */
    default long offset() {
        return place().offset();
    }

    /** How often the queue has given it out, this time included. */
    int deliveryCount();

    /** How often it has failed in a logged queue. The end of a node is no failure, and that of a consumer only in a declared queue. */
    default int failureCount() {
        return 0;
    }

    /**
     * Whether the queue has chosen it before it knew of a return of its consumer that {@link Verdict#keepsOrder keeps the order}. Only
     * {@link UnsentMessages} asks.
     */
    default boolean mayOvertake() {
        return false;
    }

    /** Only the first call has an effect. It returns the credit that the message has taken. */
    void settle(Verdict verdict);

    /** Like {@link Verdict#REJECT}. The dead letter has the reason, which can be empty, unless its queue is in the memory of another node. */
    default void reject(String reason) {
        settle(Verdict.REJECT);
    }

    /** Like {@link Verdict#REQUEUE}. A logged queue gives the message out again only after the delay. */
    default void retryAfter(Duration delay) {
        settle(Verdict.REQUEUE);
    }

    /** Differs from that of each other message of a logged queue, and is the same in each delivery. */
    default long number() {
        return ((long) place().partition() << 48) | place().offset();
    }

    /** The time of its record; 0 if it is only in memory. */
    default long timestampMs() {
        return 0;
    }

    /** Settles it later. Neither the end of its channel nor a timeout releases it meanwhile, so the future must complete. */
    default void settleWhen(CompletableFuture<Verdict> verdict) {
        verdict.thenAccept(this::settle);
    }

    /** What a consumer can say about a message. */
    enum Verdict {
        /** It was processed. */
        ACCEPT,
        /** It goes back to its place in the queue. */
        REQUEUE,
        /** It becomes a dead letter. */
        REJECT,
        /** The consumer has gone without a word. The message goes back, as with {@link #REQUEUE}. */
        RELEASE,
        /** No program has seen it. It goes back, and this delivery does not count. */
        UNSEEN;

        /** Whether the message goes back to its queue. */
        public boolean returns() {
            return this != ACCEPT && this != REJECT;
        }

        /** Whether the messages that are on their way to the same consumer must go back too, so that none overtakes this one. */
        public boolean keepsOrder(boolean hasStickyKey) {
            return this == UNSEEN || (hasStickyKey && returns());
        }
    }
}
