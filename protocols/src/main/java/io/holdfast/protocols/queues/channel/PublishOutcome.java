package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerSession.Published;
import io.holdfast.protocols.queues.temporary.TemporaryQueues.Added;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishResult;

/** The outcome of an AMQP or STOMP publish, from lowest to highest. A message has the highest outcome of its copies. */
public enum PublishOutcome {
    /** Its queue was deleted meanwhile, or it had no subscriber. */
    GONE(Published.UNROUTED),
    STORED(Published.STORED),
    /** Its queue is full, and has the argument to reject messages then. */
    REFUSED(Published.REJECTED),
    /** Its destination has reached a limit of the node or the topic, or is a temporary queue whose node did not answer. */
    NO_ROOM(Published.NOT_STORED),
    /** Its queue does not take such a message. */
    UNFIT(Published.NOT_STORED),
    /** Its queue is a mirror. */
    READ_ONLY(Published.NOT_STORED),
    /** Its queue did not answer in time, and may have it. */
    FAILED(Published.NOT_STORED);

    final Published published;

    PublishOutcome(Published published) {
        this.published = published;
    }

    static PublishOutcome of(PublishResult result) {
        if (!result.hasError()) {
            return STORED;
        }
        return switch (result.getError().getReason()) {
            case ERROR_REASON_TOPIC_NOT_FOUND, ERROR_REASON_TOPIC_DELETED -> GONE;
            case ERROR_REASON_TOPIC_FULL -> NO_ROOM;
            case ERROR_REASON_TOPIC_READ_ONLY -> READ_ONLY;
            case ERROR_REASON_INVALID_REQUEST, ERROR_REASON_INVALID_BATCH, ERROR_REASON_RECORD_TOO_LARGE -> UNFIT;
            default -> FAILED;
        };
    }

    static PublishOutcome of(Added added) {
        return switch (added) {
            case STORED -> STORED;
            case REFUSED -> REFUSED;
            case NO_ROOM, NOT_KEPT -> NO_ROOM;
            case TOO_LARGE -> UNFIT;
            case GONE -> GONE;
        };
    }

    /** @throws Refusal if a queue that exists may not have its copy. Others can have theirs */
    public void checkNotLost() {
        checkWritable();
        if (this == REFUSED || this == NO_ROOM || this == UNFIT) {
            throw Refusal.of(
                            ErrorReason.ERROR_REASON_TOPIC_FULL,
                            "try again later: a queue is full, or does not take such a message")
                    .withUnknownOutcome();
        }
        if (this == FAILED) {
            throw Refusal.of(
                            ErrorReason.ERROR_REASON_UNAVAILABLE,
                            "try again: a queue lacks disk space, or did not confirm the message in time and may have it")
                    .withUnknownOutcome();
        }
    }

    /** A negative confirmation could not say why. */
    PublishOutcome checkWritable() {
        if (this == READ_ONLY) {
            throw Refusal.readOnly("a queue or topic of the message");
        }
        return this;
    }

    public PublishOutcome and(PublishOutcome other) {
        return compareTo(other) < 0 ? other : this;
    }
}
