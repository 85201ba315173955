package io.holdfast.protocols.queues.temporary;

import io.holdfast.node.message.HeldMessage;
import java.util.concurrent.CompletableFuture;

/** A message that a temporary AMQP or STOMP queue offers to a consumer. */
interface OfferedMessage extends HeldMessage {
    /** A connection refers to a large body until its socket has taken it. The message counts until then, even if it is accepted before. */
    void countUntil(CompletableFuture<Void> sent);
}
