package io.holdfast.protocols.pulsar;

import com.google.common.hash.HashCode;
import com.google.common.math.IntMath;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerSession;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.LinkCredit;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.PartitionTerms;
import io.holdfast.node.message.UnsentMessages;
import io.holdfast.node.request.Errors;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.api.proto.CommandRedeliverUnacknowledgedMessages;
import org.apache.pulsar.common.api.proto.CommandSubscribe;
import org.apache.pulsar.common.api.proto.KeySharedMode;
import org.apache.pulsar.common.api.proto.MessageIdData;
import org.apache.pulsar.common.api.proto.ServerError;
import org.jspecify.annotations.Nullable;

/** One consumer's part of a {@link PulsarSubscription}, with its unacknowledged messages. On the event loop, except for the methods of {@link MessageReceiver}. */
final class DurableSource implements MessageSource, MessageReceiver {
    private static final int SETTLEMENT_BYTES = 64;

    private final PulsarConsumer consumer;
    private final CommandConnection connection;
    private final PulsarSubscription subscription;
    private final QueueOrder order;
    private final ConsumerOptions options;
    private final boolean isFromEarliest;
    private final LinkCredit credit = new LinkCredit();
    private final NavigableMap<Long, HeldMessage> held = new TreeMap<>();
    private final SoughtBatch batch;
    private @Nullable CompletableFuture<BrokerSession> session;
    private @Nullable BrokerChannel channel;
    private boolean isStandby;

    /** Completes with whether the client has unsubscribed, once that is known. */
    private CompletableFuture<Boolean> unsubscribed = CompletableFuture.completedFuture(false);

    /** The acknowledgements by offset so far. It fails if the last one fails. */
    private CompletableFuture<Void> accepted = CompletableFuture.completedFuture(null);

    DurableSource(PulsarConsumer consumer, CommandSubscribe request) {
        if (request.hasKeySharedMeta() && request.getKeySharedMeta().getKeySharedMode() == KeySharedMode.STICKY) {
            throw PulsarError.unsupported("chosen hash ranges in Key_Shared");
        }
        this.consumer = consumer;
        batch = new SoughtBatch(consumer);
        PulsarName topic = consumer.topic();
        connection = consumer.session().connection();
        subscription = PulsarSubscription.of(consumer.session(), topic, consumer.subscription());
        isFromEarliest = request.getInitialPosition() == CommandSubscribe.InitialPosition.Earliest;
        order = switch (request.getSubType()) {
            case Exclusive, Failover -> QueueOrder.QUEUE_ORDER_EXCLUSIVE;
            case Shared -> QueueOrder.QUEUE_ORDER_UNORDERED;
            case Key_Shared -> QueueOrder.QUEUE_ORDER_STICKY;
        };
        options = new ConsumerOptions(
                        consumer.name(),
                        request.getSubType() == CommandSubscribe.SubType.Exclusive,
                        request.hasPriorityLevel() ? -request.getPriorityLevel() : 0,
                        List.of(credit.window()))
                .in(new PartitionTerms(
                        topic.partition(), order, topic.index() == PulsarName.WHOLE ? "" : consumer.name()));
    }

    private boolean hasSingleActive() {
        return order == QueueOrder.QUEUE_ORDER_EXCLUSIVE;
    }

    @Override
    public CompletableFuture<?> start() {
        CompletableFuture<BrokerSession> opening = subscription
                .createIfAbsent(order, isFromEarliest)
                .thenCompose(ok ->
                        consumer.session().gateway().broker.open(connection::context, DeclaredNames.ROOT, this::ended));
        session = opening;
        return opening.thenCombine(loadSoughtBatch(), (opened, ok) -> opened)
                .thenComposeAsync(this::consume, connection.loop());
    }

    private CompletableFuture<Void> loadSoughtBatch() {
        ReaderNames seeks = consumer.session().gateway().readers;
        HashCode key = seekKey();
        Start sought = seeks.seek(key);
        seeks.forgetSeek(key);
        return sought == null ? CompletableFuture.allOf() : batch.load(sought.getOffset());
    }

    private HashCode seekKey() {
        return ReaderNames.key(
                connection.context(),
                consumer.identifiedPartition(),
                consumer.subscription() + "\n" + consumer.name() + "\n" + consumer.id());
    }

    private CompletableFuture<Void> consume(BrokerSession opened) {
        if (consumer.isClosed()) {
            return CompletableFuture.completedFuture(null);
        }
        channel = opened.newChannel(connection.consumers());
        return CompletableFuture.allOf(channel.consume(subscription.queue(), options, this));
    }

    private BrokerChannel channel() {
        return Objects.requireNonNull(channel);
    }

    @Override
    public void flow(int permits) {
        credit.set(IntMath.saturatedAdd(credit.left(), permits));
    }

    @Override
    public CompletableFuture<?> receive(List<HeldMessage> messages) {
        return CompletableFuture.runAsync(() -> UnsentMessages.send(messages, this::deliver), connection.loop())
                .thenCompose(ok -> connection.output().whenRoom());
    }

    private void deliver(HeldMessage message) {
        if (consumer.isClosed() || isStandby || credit.left() <= 0) {
            message.settle(Verdict.UNSEEN);
            return;
        }
        long offset = message.offset();
        settle(offset, earlier -> earlier.settle(Verdict.RELEASE)); // its lease has ended
        Record record = message.takeRecord();
        if (!batch.deliver(offset, message.failureCount())
                && !consumer.deliver(offset, message.failureCount(), record)) {
            message.reject("its key and headers are too large for Pulsar's clients");
            return;
        }
        credit.spend();
        held.put(offset, message);
        message.passedOn();
        if (batch.isAcknowledged(offset)) {
            settle(List.of(offset), Verdict.ACCEPT);
        }
    }

    private void settle(long offset, Consumer<HeldMessage> how) {
        HeldMessage message = held.remove(offset);
        if (message != null) {
            credit.settling();
            how.accept(message);
        }
    }

    private void settle(Collection<Long> offsets, Verdict verdict) {
        List.copyOf(offsets).forEach(offset -> settle(offset, message -> message.settle(verdict)));
    }

    /** No delivered message has another ledger. Only a sought batch has several messages under one id. */
    private List<Long> offsets(List<MessageIdData> ids, Function<MessageIdData, List<Long>> ofBatch) {
        return ids.stream()
                .filter(id -> id.getLedgerId() == consumer.topicId() && id.getEntryId() >= 0)
                .flatMap(id -> batch.isNamedBy(id)
                        ? ofBatch.apply(id).stream()
                        : Stream.of(id.getEntryId()).filter(offset -> id.getAckSetsCount() == 0))
                .toList();
    }

    @Override
    public void acknowledge(CommandAck ack) {
        boolean isCumulative = ack.getAckType() == CommandAck.AckType.Cumulative;
        if (isCumulative && (!hasSingleActive() || ack.getMessageIdsCount() != 1)) {
            return; // as in Pulsar
        }
        List<Long> named = offsets(ack.getMessageIdsList(), batch::acknowledge);
        List<Long> offsets = isCumulative && !named.isEmpty() ? List.of(named.get(named.size() - 1)) : named;
        if (ack.hasValidationError()) {
            offsets.forEach(offset -> settle(
                    offset, message -> message.reject("its client has discarded it: " + ack.getValidationError())));
        } else if (!offsets.isEmpty()) {
            // A lease can have ended unnoticed, so a receipt needs the leader's answer about the offset.
            List<Long> unsure = offsets.stream()
                    .filter(offset -> ack.hasRequestId() || !held.containsKey(offset))
                    .toList();
            settle(isCumulative ? held.headMap(offsets.get(0), true).keySet() : offsets, Verdict.ACCEPT);
            if (!unsure.isEmpty()) {
                accepted = CompletableFuture.allOf(
                        afterAccepts(),
                        channel().accept(subscription.queue(), consumer.topic().partition(), unsure, isCumulative));
                connection.holdUntil(accepted, (long) SETTLEMENT_BYTES * unsure.size());
            }
        }
        // The client may never name the other messages again. After a cumulative acknowledgement, the next one covers
        // them.
        if (!isCumulative && ack.getMessageIdsList().stream().anyMatch(batch::isAmbiguous)) {
            List<Long> others = batch.offsets();
            batch.close();
            settle(others, Verdict.RELEASE);
        }
    }

    private CompletableFuture<Void> afterAccepts() {
        return accepted.exceptionally(deliveredAgain -> null);
    }

    @Override
    public CompletableFuture<?> synced() {
        return CompletableFuture.allOf(accepted, channel().synced());
    }

    private CompletableFuture<Void> afterAcknowledgements() {
        return CompletableFuture.allOf(afterAccepts(), channel().synced());
    }

    /** As in Pulsar, a single active consumer gets all its messages again, and their count does not rise. */
    @Override
    public void redeliver(CommandRedeliverUnacknowledgedMessages command) {
        if (hasSingleActive()
                || command.getMessageIdsCount() == 0
                || command.getMessageIdsList().stream().anyMatch(batch::isNamedBy)) {
            batch.sendAgain();
        }
        if (hasSingleActive()) {
            settle(held.keySet(), Verdict.RELEASE);
        } else {
            settle(
                    command.getMessageIdsCount() == 0
                            ? held.keySet()
                            : offsets(command.getMessageIdsList(), id -> batch.offsets()),
                    Verdict.REQUEUE);
        }
    }

    @Override
    public void activeChanged(boolean isActive) {
        connection.execute(() -> {
            isStandby = !isActive;
            if (isStandby) {
                batch.sendAgain();
                settle(held.keySet(), Verdict.RELEASE);
            }
            if (!options.isExclusive() && !consumer.isClosed()) {
                BaseCommand notice = PulsarFrame.of(BaseCommand.Type.ACTIVE_CONSUMER_CHANGE);
                notice.setActiveConsumerChange().setConsumerId(consumer.id()).setIsActive(isActive);
                consumer.session().send(notice);
            }
        });
    }

    @Override
    public CompletableFuture<?> seek(Start to, boolean mayMeanBatch) {
        HashCode key = seekKey();
        return afterAcknowledgements().thenCompose(ok -> subscription.seek(to)).thenAccept(isExact -> {
            // A whole batch would have the keys of other consumers.
            if (isExact && mayMeanBatch && order != QueueOrder.QUEUE_ORDER_STICKY) {
                consumer.session().gateway().readers.rememberSeek(key, to);
            }
        });
    }

    @Override
    public CompletableFuture<Long> firstUnacknowledged() {
        return afterAcknowledgements().thenCompose(ok -> subscription.floor());
    }

    @Override
    public CompletableFuture<?> unsubscribe(boolean isForced) {
        CompletableFuture<?> done = channel()
                .exclude(subscription.queue(), consumer.topic().partition(), isForced ? Integer.MAX_VALUE : 1)
                .exceptionally(failure -> {
                    Refusal refusal = Errors.refusal(failure);
                    return switch (refusal.reason()) {
                        case ERROR_REASON_QUEUE_NOT_FOUND -> null;
                        case ERROR_REASON_IN_USE -> throw new PulsarError(ServerError.MetadataError, refusal.message());
                        default -> throw refusal;
                    };
                });
        unsubscribed = done.handle((ok, failure) -> failure == null);
        return done;
    }

    /** A client that is disconnected subscribes again, which would undo its unsubscribe. */
    @Override
    public void ended(Refusal cause) {
        connection.execute(() -> unsubscribed.thenAcceptAsync(
                isGone -> {
                    if (!isGone) {
                        consumer.disconnect();
                    }
                },
                connection.loop()));
    }

    @Override
    public CompletableFuture<?> close() {
        held.clear();
        batch.close();
        return session == null
                ? afterAccepts()
                : CompletableFuture.allOf(
                        afterAccepts(),
                        session.thenCompose(BrokerSession::close).exceptionally(neverOpened -> null));
    }
}
