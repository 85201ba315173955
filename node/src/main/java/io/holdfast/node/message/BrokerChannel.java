package io.holdfast.node.message;

import io.holdfast.node.message.BrokerSession.Published;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Start;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A channel of a protocol with queues. It publishes and consumes for a {@link BrokerSession}, under the same rules for threads and failures. */
public interface BrokerChannel {
    /** As the reply address of a message, it stands for the consumer that this channel has on the queue of this name. */
    String DIRECT_REPLY = "amq.rabbitmq.reply-to";

    /**
     * The messages of a channel reach each queue in their order. The future fails only if the client is at fault: the exchange does not
     * exist, the permission is missing, or the message is invalid.
     *
     * @param sendId the same for a send that a client repeats at any node, and never for another send or another user. Logged queues and
     *     topics store it once. Null if the protocol has no such id
     */
    CompletableFuture<Published> publish(BrokerMessage message, @Nullable String sendId);

    default CompletableFuture<Published> publish(BrokerMessage message) {
        return publish(message, null);
    }

    /** Null, or a future before whose completion the caller must publish nothing more, nor collect messages for a commit. */
    @Nullable
    CompletableFuture<Void> pause();

    /**
     * Completes when all that the channel has published and settled so far has taken effect, or has failed. It never fails. A call that must
     * see these effects waits for it.
     */
    CompletableFuture<Void> synced();

    /** The queue can also be {@link #DIRECT_REPLY}, or {@code topic::group} for any queue group. */
    CompletableFuture<QueueConsumer> consume(String queue, ConsumerOptions options, MessageReceiver receiver);

    CompletableFuture<Optional<GetResult>> get(String queue);

    /**
     * Accepts delivered records of a queue group, whoever holds them. Messages that this channel holds must still be settled.
     *
     * @param isCumulative also accepts all earlier records that were delivered
     */
    CompletableFuture<Void> accept(String queue, int partition, List<Long> offsets, boolean isCumulative);

    /** Starts a queue group in a partition, if it excludes that one. Needs the permission to create the group. */
    CompletableFuture<?> include(String queue, int partition, Start from);

    /**
     * Drops the backlog of a queue group in a partition, and ends the consumers that are bound to it. The group ends with its last
     * partition. Needs the permission to delete the group.
     *
     * @param consumersMax with more consumers in the partition, it fails with IN_USE
     */
    CompletableFuture<?> exclude(String queue, int partition, int consumersMax);

    /** Fails unless the queue exists, and the user may take its messages. */
    CompletableFuture<?> checkMayConsume(String queue);

    /** Fails like {@link #browse}, and reads nothing. */
    CompletableFuture<?> checkMayBrowse(String queue);

    /** @param token empty for the first page */
    CompletableFuture<BrowsedPage> browse(RequestContext context, String queue, String token, int messagesMax);

    /**
     * Stores the messages and accepts the held ones, all or nothing. Committed readers of all protocols see them at once.
     *
     * @return what became of each message; it fails if the transaction has not committed, and the held messages then go back
     */
    CompletableFuture<List<Published>> commit(List<BrokerMessage> messages, List<HeldMessage> accepted);

    /** Cancels the consumers, and releases all that is held. Completes when other consumers can get those messages. It never fails. */
    CompletableFuture<Void> close();

    /**
     * One message, and how many more were ready.
     *
     * @param isCounted whether its body counts for the node's memory until the socket has taken it. Otherwise the gateway must copy it
     */
    record GetResult(HeldMessage message, long remaining, boolean isCounted) {}
}
