package io.holdfast.protocols.pulsar;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.ReplyQueue;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.subject.router.NumberedPublisher;
import io.holdfast.record.WallClock;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandSend;
import org.apache.pulsar.common.api.proto.ServerError;

/**
 * Stores the messages of one producer in one partition, and answers them in their order. After a failure that can pass, it closes the
 * producer. The client then opens it again, and repeats all sends without an answer. On the event loop.
 */
final class PulsarProducer {
    /** A larger batch is not converted on the event loop. */
    private static final int QUICK_BYTES_MAX = 512 << 10;

    private static final int UNANSWERED_SENDS_MAX = 10_000;

    /** The ledger and the entry in the receipt of a duplicate or a delayed message. */
    private static final long NO_POSITION = -1;

    private final PulsarSession session;
    private final TopicView topic;
    private final int partition;
    private final NumberedPublisher publisher;
    private final Runnable disconnect;
    private final ReplyQueue replies;

    /** A send has failed, and later ones must not overtake its repetition. */
    private volatile boolean isInterrupted;

    private boolean isDisconnected;

    /** @param disconnect tells the client that the producer is closed */
    PulsarProducer(
            PulsarSession session, TopicView topic, int partition, NumberedPublisher publisher, Runnable disconnect) {
        this.session = session;
        this.topic = topic;
        this.partition = partition;
        this.publisher = publisher;
        this.disconnect = disconnect;
        replies = new ReplyQueue(session.connection().loop(), session.connection()::pauseUntil, UNANSWERED_SENDS_MAX);
    }

    void send(PulsarFrame frame) {
        if (isInterrupted) {
            return;
        }
        CommandSend command = new CommandSend().copyFrom(frame.command().getSend()); // lets go of the frame
        CompletableFuture<Runnable> reply = FutureFailures.caught(() -> accept(SentBatch.of(frame)))
                .handle((results, failure) -> {
                    if (failure == null) {
                        long offset = firstOffset(results);
                        return () -> confirm(command, offset);
                    }
                    PulsarError error = PulsarError.of(failure);
                    if (!isFinal(error)) {
                        isInterrupted = true;
                    }
                    return () -> refuse(command, error);
                });
        replies.add(reply, 1, () -> {
            if (!isDisconnected) {
                reply.join().run();
            }
        });
    }

    private CompletableFuture<List<PublishResult>> accept(SentBatch batch) {
        CompletableFuture<Void> pause = session.publisher().pause();
        if (pause == null && !batch.isCompressed() && batch.unpackedBytes() <= QUICK_BYTES_MAX) {
            return store(batch);
        }
        CommandConnection connection = session.connection();
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<List<PublishResult>> stored = turn.thenCompose(ok -> store(batch));
        connection.pauseUntil(connection.handleInflated(batch.body().capacity(), batch.unpackedBytes(), () -> {
            CompletableFuture<?> accepted = (pause == null ? CompletableFuture.allOf() : pause)
                    .thenRunAsync(
                            () -> turn.complete(null), session.gateway().core.executor());
            connection.holdUntil(accepted, batch.unpackedBytes());
            return accepted;
        }));
        return stored;
    }

    private CompletableFuture<List<PublishResult>> store(SentBatch batch) {
        TopicView current = session.gateway().core.catalog().find(session.context(), topic.name());
        if (current != null && current.id() != topic.id()) {
            throw new PulsarError(ServerError.TopicNotFound, "open the producer again: its topic was replaced");
        }
        SentBatch.Unpacked unpacked = batch.unpack(WallClock.millis());
        List<Record> records = unpacked.records();
        if (records.size() > 1) {
            records.set(0, PulsarMessages.beginningBatch(records.get(0), records.size()));
        }
        CompletableFuture<List<PublishResult>> stored = publisher.publish(records, unpacked.numbers());
        session.gateway().metrics.published(session.connection(), records.size());
        return stored;
    }

    /** The client adds each message's index in the batch, which also counts duplicates. */
    private static long firstOffset(List<PublishResult> results) {
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i).hasOffset()) {
                return Math.max(0, results.get(i).getOffset() - i);
            }
        }
        return NO_POSITION;
    }

    private void confirm(CommandSend send, long offset) {
        BaseCommand receipt = PulsarFrame.of(BaseCommand.Type.SEND_RECEIPT);
        receipt.setSendReceipt()
                .setProducerId(send.getProducerId())
                .setSequenceId(send.getSequenceId())
                .setHighestSequenceId(send.getHighestSequenceId())
                .setMessageId()
                .setLedgerId(offset == NO_POSITION ? NO_POSITION : topic.id())
                .setEntryId(offset);
        session.send(receipt);
    }

    static boolean isSentAgain(Refusal why) {
        return !isFinal(PulsarError.of(why));
    }

    private static boolean isFinal(PulsarError error) {
        return error.code() == ServerError.NotAllowedError || error.code() == ServerError.AuthorizationError;
    }

    /** After any other code than these two, a client would close the whole connection. */
    private void refuse(CommandSend send, PulsarError error) {
        if (isFinal(error) || error.code() == ServerError.ChecksumError) {
            BaseCommand refusal = PulsarFrame.of(BaseCommand.Type.SEND_ERROR);
            // Java's client finds a refused batch by its highest id.
            refusal.setSendError()
                    .setProducerId(send.getProducerId())
                    .setSequenceId(Math.max(send.getSequenceId(), send.getHighestSequenceId()))
                    .setError(isFinal(error) ? session.finalSendError() : error.code())
                    .setMessage(error.text());
            session.send(refusal);
        }
        if (!isFinal(error) || publisher.isBroken()) {
            isDisconnected = true;
            disconnect.run();
        }
    }

    boolean isUnreachable() {
        return topic.isUnreachable(partition);
    }

    /** Completes when all sends so far have had their turn to be answered. */
    CompletableFuture<Void> answered() {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        replies.add(CompletableFuture.allOf(), 0, () -> answered.complete(null));
        return answered;
    }
}
