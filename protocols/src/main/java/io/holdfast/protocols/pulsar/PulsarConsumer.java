package io.holdfast.protocols.pulsar;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandCloseConsumer;
import org.apache.pulsar.common.api.proto.CommandGetLastMessageIdResponse;
import org.apache.pulsar.common.api.proto.CommandMessage;
import org.apache.pulsar.common.api.proto.CommandRedeliverUnacknowledgedMessages;
import org.apache.pulsar.common.api.proto.CommandSeek;
import org.apache.pulsar.common.api.proto.CommandSubscribe;
import org.apache.pulsar.common.api.proto.MessageIdData;
import org.apache.pulsar.common.api.proto.ServerError;
import org.jspecify.annotations.Nullable;

/** A consumer or reader of one partition. A message id has the topic's id as its ledger, and the offset as its entry. On the event loop. */
final class PulsarConsumer {
    private static final long NO_EPOCH = -1;

    /**
     * Java's client queues a message on another thread, and empties the queue when it subscribes again. It normally waits so long before that,
     * but not if it is given an address. So the node waits instead.
     */
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(100);

    private final PulsarSession session;
    private final Executor loop;
    private final long id;
    private final String name;
    private final String subscription;
    private final PulsarName topic;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private long topicId;

    /** The client raises it when it asks for all messages again, and discards those that were on their way. */
    private long epoch;

    /** A client without a receiver queue asks for one message at a time, and closes its consumer at a batch. */
    private boolean takesBatches;

    /** The client returns a permit for each chunk, although only the whole message has spent one. */
    private int chunkPermits;

    private CompletableFuture<?> sought = CompletableFuture.allOf();
    private @Nullable MessageSource source;
    private Runnable onClose = () -> {};
    private @Nullable CompletableFuture<?> closed;

    PulsarConsumer(PulsarSession session, CommandSubscribe request) {
        this.session = session;
        loop = session.connection().loop();
        id = request.getConsumerId();
        name = request.hasConsumerName() ? request.getConsumerName() : "";
        subscription = request.getSubscription();
        topic = PulsarName.parse(request.getTopic());
        epoch = request.hasConsumerEpoch() ? request.getConsumerEpoch() : NO_EPOCH;
    }

    PulsarSession session() {
        return session;
    }

    long id() {
        return id;
    }

    String name() {
        return name;
    }

    String subscription() {
        return subscription;
    }

    PulsarName topic() {
        return topic;
    }

    TopicPartition partition() {
        return TopicPartition.newBuilder()
                .setTopic(topic.stored())
                .setPartition(topic.partition())
                .build();
    }

    /** With the id of the topic, which the consumer has from its start. */
    TopicPartition identifiedPartition() {
        return partition().toBuilder().setTopicId(topicId).build();
    }

    long topicId() {
        return topicId;
    }

    MessageSource source() {
        return Objects.requireNonNull(source);
    }

    /** @param onClose also runs if the start fails */
    void start(CommandSubscribe request, MessageSource source, Runnable onClose) {
        this.source = source;
        this.onClose = onClose;
        session.gateway()
                .topics
                .open(session.context(), topic, request.isForceTopicCreation())
                .thenAcceptAsync(view -> topicId = view.id(), loop)
                .thenCompose(ok -> new PulsarSchemas(session.gateway().core)
                        .checkConsumer(
                                session.context(), partition(), request.hasSchema() ? request.getSchema() : null))
                .thenComposeAsync(ok -> isClosed() ? started : CompletableFuture.allOf(source.start()), loop)
                .whenCompleteAsync(
                        (ok, failure) -> {
                            if (failure == null) {
                                started.complete(null);
                            } else {
                                started.completeExceptionally(failure);
                                close();
                            }
                        },
                        loop);
    }

    CompletableFuture<Void> started() {
        return started;
    }

    boolean isRunning() {
        return started.isDone() && !isClosed();
    }

    boolean isClosed() {
        return closed != null;
    }

    void flow(int permits) {
        takesBatches |= permits > 1;
        int returned = Math.min(permits, chunkPermits);
        chunkPermits -= returned;
        source().flow(permits - returned);
    }

    boolean takesBatches() {
        return takesBatches;
    }

    /**
     * Returns false if no frames can carry the record. The first message of a producer's batch arrives as a batch of its own, so that a seek
     * to its id differs from a seek to the producer's ids: see {@link SoughtBatch}.
     */
    boolean deliver(long offset, int redeliveries, Record record) {
        return (takesBatches
                        && PulsarMessages.batchSize(record) > 0
                        && deliverBatch(messageCommand(offset, redeliveries), List.of(record)))
                || deliverSingle(offset, redeliveries, record);
    }

    /** Like {@link #deliver}, but never as a batch. */
    boolean deliverSingle(long offset, int redeliveries, Record record) {
        List<ByteString> frames = PulsarMessages.frames(messageCommand(offset, redeliveries), record);
        if (frames.isEmpty()) {
            return false;
        }
        chunkPermits += frames.size() - 1;
        session.deliver(frames);
        return true;
    }

    /** Returns false if the records do not fit into a frame. */
    boolean deliverBatch(BaseCommand command, List<Record> records) {
        ByteString frame = PulsarMessages.batchFrame(command, records);
        if (frame != null) {
            session.deliver(List.of(frame));
        }
        return frame != null;
    }

    BaseCommand messageCommand(long offset, int redeliveries) {
        BaseCommand command = PulsarFrame.of(BaseCommand.Type.MESSAGE);
        CommandMessage message = command.setMessage().setConsumerId(id).setRedeliveryCount(redeliveries);
        identify(message.setMessageId(), offset);
        if (epoch != NO_EPOCH) {
            message.setConsumerEpoch(epoch);
        }
        return command;
    }

    private void identify(MessageIdData messageId, long offset) {
        messageId.setLedgerId(topicId).setEntryId(offset).setPartition(topic.index());
    }

    void redeliver(CommandRedeliverUnacknowledgedMessages command) {
        if (command.hasConsumerEpoch()) {
            epoch = Math.max(epoch, command.getConsumerEpoch());
        }
        source().redeliver(command);
    }

    /** The client must learn of the disconnection before the seek's answer, or it would keep the messages of the old position. */
    CompletableFuture<?> seek(CommandSeek request) {
        if (!request.hasMessageId() && !request.hasMessagePublishTime()) {
            throw PulsarError.notAllowed("seek to a message id or a time");
        }
        if (request.hasMessageId() && isOfAnotherTopic(request.getMessageId())) {
            throw foreignId();
        }
        Start to = request.hasMessageId() ? startAt(request.getMessageId()) : startAt(request.getMessagePublishTime());
        CommandCloseConsumer notice = new CommandCloseConsumer();
        GatewayContext core = session.gateway().core;
        if (core.catalog().nodes().size() > 1) { // a lookup could name another node, which does not know the target
            String own = core.config().advertised().gateways().get(PulsarGateway.NAME);
            notice.setAssignedBrokerServiceUrl("pulsar://" + own).setAssignedBrokerServiceUrlTls("pulsar+ssl://" + own);
        }
        boolean mayMeanBatch = to.hasOffset() && request.getMessageId().getAckSetsCount() == 0;
        sought = source().seek(to, mayMeanBatch)
                .thenCompose(ok -> notice.hasAssignedBrokerServiceUrl() ? afterDeliveries() : CompletableFuture.allOf())
                .thenComposeAsync(ok -> disconnect(notice), loop);
        return sought;
    }

    private CompletableFuture<Void> afterDeliveries() {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        CommandConnection connection = session.connection();
        return connection.output().whenRoom().thenCompose(ok -> {
            connection.schedule(RECONNECT_DELAY, () -> passed.complete(null));
            return passed;
        });
    }

    private boolean isOfAnotherTopic(MessageIdData messageId) {
        long ledger = messageId.getLedgerId();
        return ledger >= 0 && ledger != Long.MAX_VALUE && ledger != topicId;
    }

    private static PulsarError foreignId() {
        return PulsarError.notAllowed("seek to a time, or to the earliest or latest message: "
                + "this id is of another topic or cluster, or from before a restore");
    }

    /** The offset can be outside the log. In a seek, the first bit of {@code ack_set} is the index in a producer's batch. */
    Start startAt(MessageIdData messageId) {
        if (messageId.getLedgerId() == Long.MAX_VALUE) {
            return Start.newBuilder().setLatest(true).build();
        }
        if (messageId.getLedgerId() > topicId) {
            throw foreignId();
        }
        // A reader that reconnects names a lower ledger if its topic was created again. Its program would never see a
        // refusal.
        if (messageId.getLedgerId() != topicId || messageId.getEntryId() < 0) {
            return Start.newBuilder().setEarliest(true).build();
        }
        return Start.newBuilder()
                .setOffset(LongMath.saturatedAdd(
                        messageId.getEntryId(), Math.max(0, ackSet(messageId).nextSetBit(0))))
                .build();
    }

    static BitSet ackSet(MessageIdData id) {
        return BitSet.valueOf(IntStream.range(0, id.getAckSetsCount())
                .mapToLong(id::getAckSetAt)
                .toArray());
    }

    private static Start startAt(long timeMs) {
        return Start.newBuilder()
                .setTime(
                        Headers.timestamp(Longs.constrainToRange(timeMs, 0, Timestamps.toMillis(Timestamps.MAX_VALUE))))
                .build();
    }

    CompletableFuture<BaseCommand> lastMessageId(long requestId) {
        LookupOffsetsRequest lookup = LookupOffsetsRequest.newBuilder()
                .addPartitions(partition())
                .setAt(Start.newBuilder().setLatest(true))
                .setFindLast(true)
                .build();
        return session.gateway()
                .core
                .operations()
                .call(session.context(), LogServiceGrpc.getLookupOffsetsMethod(), lookup)
                .thenCombine(source().firstUnacknowledged(), (found, first) -> {
                    PartitionOffset end = found.getOffsets(0);
                    if (end.hasError()) {
                        throw Errors.refusal(end.getError());
                    }
                    BaseCommand answer = PulsarFrame.of(BaseCommand.Type.GET_LAST_MESSAGE_ID_RESPONSE);
                    CommandGetLastMessageIdResponse ids =
                            answer.setGetLastMessageIdResponse().setRequestId(requestId);
                    identify(ids.setLastMessageId(), end.hasLastOffset() ? end.getLastOffset() : -1);
                    source().showAsDelivered(ids.getLastMessageId());
                    identify(ids.setConsumerMarkDeletePosition(), first - 1);
                    return answer;
                });
    }

    CompletableFuture<?> unsubscribe(boolean isForced) {
        return source().unsubscribe(isForced).thenComposeAsync(ok -> close(), loop);
    }

    /** Closes it, and then makes the client subscribe again. That request tells the client if its topic or its permission is gone. */
    CompletableFuture<?> disconnect() {
        // A seek ends its consumer early. If the client subscribed before the seek's answer, it would drop the first
        // messages.
        return sought.isDone()
                ? disconnect(new CommandCloseConsumer())
                : sought.exceptionally(failure -> null).thenComposeAsync(ok -> disconnect(), loop);
    }

    private CompletableFuture<?> disconnect(CommandCloseConsumer details) {
        if (!isRunning()) {
            return close();
        }
        BaseCommand notice = PulsarFrame.of(BaseCommand.Type.CLOSE_CONSUMER);
        notice.setCloseConsumer().copyFrom(details).setConsumerId(id).setRequestId(-1);
        closed = close().thenRun(() -> session.send(notice));
        return closed;
    }

    CompletableFuture<?> close() {
        if (closed == null) {
            onClose.run();
            started.completeExceptionally(
                    new PulsarError(ServerError.PersistenceError, "subscribe again: the consumer was closed"));
            closed = source().close();
        }
        return closed;
    }
}
