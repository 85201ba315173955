package io.holdfast.node.subject.router;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The queues that are bound to subjects, through the exchange {@code amq.topic}. The broker has them. Any thread; no method blocks. */
public interface BoundQueues {
    /** In the metadata of a refusal that only the {@code x-overflow} of a queue has caused, as its user has asked. */
    String OVERFLOW = "overflow";

    /** Null if no queue is bound for the message, by this node's metadata. */
    @Nullable
    Routed route(LiveMessage message);

    Sender open();

    /** Called on the apply thread of a leader that has appended records for the relay to the queues. */
    void relay(PartitionReplica replica);

    /** Completes when the committed records of a partition are in their queues, as far as these have room. */
    CompletableFuture<Void> relayed(RequestContext context, GroupId partition);

    /** A message and its queues. Only the broker looks into it. */
    interface Routed {}

    /** Takes the messages of one publisher to their queues, in the order of the calls. */
    interface Sender {
        /** Completes when all queues have the message. After a refusal, some can have it. */
        CompletableFuture<Void> send(Routed message);

        /** See {@link RouterSession#pause()}. */
        @Nullable
        CompletableFuture<Void> pause();
    }
}
