package io.holdfast.protocols.jms.openwire;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.protocols.jms.JmsDestination;
import io.holdfast.protocols.jms.JmsMessage;
import io.holdfast.protocols.jms.JmsSession;
import io.holdfast.protocols.jms.JmsSubscription;
import io.holdfast.protocols.jms.JmsTransaction;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DataStructure;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.command.ProducerAck;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.RemoveInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.command.TransactionInfo;
import org.jspecify.annotations.Nullable;

/** Handles the commands of a client of OpenWire that has logged in. While the broker declares, the connection reads nothing. On the event loop. */
final class OpenWireSession {
    private static final int PRODUCER_BYTES = 256;
    private static final int ID_CHARACTERS_MAX = 255;
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final JmsSession jms;
    private final OpenWireOutput output;
    private final int bodyBytesMax;
    private final OpenWireTransactions transactions;
    private final TemporaryAdvisories advisories;
    private final Map<ConsumerId, OpenWireConsumer> consumers = new HashMap<>();

    /** The producers that wait for room in their window. */
    private final Set<ProducerId> windowed = new HashSet<>();

    /** Numbers the deliveries. It starts far from those of an earlier connection, which a client can still name after a failover. */
    private long sequence = ThreadLocalRandom.current().nextLong(1L << 62);

    private boolean isClosed;

    OpenWireSession(JmsSession jms, OpenWireOutput output, int bodyBytesMax) {
        this.jms = jms;
        this.output = output;
        this.bodyBytesMax = bodyBytesMax;
        transactions = new OpenWireTransactions(jms, output);
        advisories = new TemporaryAdvisories(jms, output);
    }

    void handle(Command command) {
        if (isClosed) {
            output.answer(
                    command,
                    command instanceof RemoveInfo
                            ? DONE
                            : CompletableFuture.failedFuture(
                                    Refusal.invalid("connect again: the connection is closed")));
        } else if (command instanceof Message message) {
            send(message);
        } else if (command instanceof TransactionInfo info) {
            transactions.handle(info);
        } else if (command instanceof MessageAck ack) {
            output.answer(ack, FutureFailures.caught(() -> acknowledge(ack)));
        } else {
            CompletableFuture<?> outcome = FutureFailures.caught(() -> run(command));
            CompletableFuture<?> answered = output.answer(command, outcome);
            if (!answered.isDone()) {
                output.connection.pauseUntil(answered);
            }
        }
    }

    /** A client with {@code failover:} can send each of these twice. */
    private CompletableFuture<?> run(Command command) {
        if (command instanceof ConsumerInfo info) {
            return consume(info);
        }
        if (command instanceof ProducerInfo info) {
            return produce(info);
        }
        if (command instanceof RemoveInfo info) {
            return remove(info);
        }
        if (command instanceof RemoveSubscriptionInfo info) {
            return jms.declarations()
                    .unsubscribe(new JmsSubscription(
                            jms.clientId(), String.valueOf(info.getSubscriptionName()), true, false));
        }
        if (command instanceof DestinationInfo info) {
            JmsDestination destination = OpenWireMessages.destination(info.getDestination());
            return info.isAddOperation()
                    ? jms.declarations()
                            .create(destination)
                            .exceptionallyCompose(OpenWireSession::heldByEarlierConnection)
                    : jms.declarations().delete(destination);
        }
        if (command instanceof MessagePull pull) {
            consumer(pull.getConsumerId()).ifPresent(consumer -> consumer.pull(pull.getTimeout()));
        } else if (command instanceof ConsumerControl control) {
            consumer(control.getConsumerId()).ifPresent(consumer -> consumer.setPrefetch(control.getPrefetch()));
        }
        return DONE;
    }

    /** A client ignores errors while it restores its state after a failover. It must connect again, until its old node has let go. */
    private static CompletableFuture<Void> heldByEarlierConnection(Throwable failure) {
        Refusal refusal = Errors.refusal(failure);
        return CompletableFuture.failedFuture(
                refusal.reason() == ErrorReason.ERROR_REASON_QUEUE_LOCKED
                        ? Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, refusal.message())
                        : refusal);
    }

    private Optional<OpenWireConsumer> consumer(ConsumerId id) {
        return Optional.ofNullable(consumers.get(id));
    }

    private CompletableFuture<?> produce(ProducerInfo info) {
        if (info.getWindowSize() > 0 && !windowed.contains(checked(info.getProducerId()))) {
            output.connection.socket().takeMemory(PRODUCER_BYTES);
            windowed.add(info.getProducerId());
        }
        return info.getDestination() == null || info.getDestination().isTemporary()
                ? DONE
                : jms.declarations().prepare(OpenWireMessages.destination(info.getDestination()));
    }

    static <T> T checked(@Nullable T id) {
        if (id == null || id.toString().length() > ID_CHARACTERS_MAX) {
            throw Refusal.invalid("send an id of at most " + ID_CHARACTERS_MAX + " characters");
        }
        return id;
    }

    private void send(Message message) {
        CompletableFuture<?> answered = output.answer(
                message,
                FutureFailures.caught(() -> transactions.send(message, transaction -> store(message, transaction))));
        if (!message.isResponseRequired() && windowed.contains(message.getProducerId())) {
            ProducerAck room = new ProducerAck(message.getProducerId(), message.getSize());
            answered.thenRun(() -> output.send(room));
        }
    }

    private CompletableFuture<?> store(Message message, @Nullable JmsTransaction transaction) {
        JmsMessage.Builder content = OpenWireMessages.read(message, bodyBytesMax);
        return output.connection.handleInflated(
                OpenWireCodec.bytes(message.getContent()).size(),
                content.bodyBytes(),
                () -> jms.send(
                        OpenWireMessages.destination(message.getDestination()), content, sendId(message), transaction));
    }

    /**
     * The client numbers each send of a producer, even if the message is forwarded, is used again, or has a disabled id. With {@code failover:}, it
     * repeats the sends that lack their answer, and with {@code trackMessages} also others.
     */
    private @Nullable String sendId(Message message) {
        MessageId id = message.getMessageId();
        boolean isOwn = id.getProducerId().equals(message.getProducerId());
        return output.reconnects && isOwn && (message.isPersistent() || message.isResponseRequired())
                ? id.getProducerId() + ":" + id.getProducerSequenceId() + ":" + message.getTimestamp()
                : null;
    }

    private CompletableFuture<?> consume(ConsumerInfo info) {
        ConsumerId id = checked(info.getConsumerId());
        CompletableFuture<?> known = consumers.containsKey(id) ? DONE : advisories.subscribe(info);
        if (known != null) {
            return known;
        }
        OpenWireConsumer consumer =
                new OpenWireConsumer(jms, output, info, () -> ++sequence, () -> consumers.remove(id));
        consumers.put(id, consumer);
        return consumer.start()
                .whenCompleteAsync(
                        (ok, failure) -> {
                            if (failure != null) {
                                consumers.remove(id);
                                consumer.close(RemoveInfo.LAST_DELIVERED_UNSET);
                            }
                        },
                        output.connection.loop());
    }

    private CompletableFuture<?> acknowledge(MessageAck ack) {
        boolean accepts = ack.isStandardAck() || ack.isIndividualAck();
        JmsTransaction transaction = accepts ? transactions.find(ack.getTransactionId()) : null;
        boolean isKnown = consumer(ack.getConsumerId())
                .map(consumer -> consumer.acknowledge(ack, transaction))
                .orElse(false);
        if (transaction != null && !isKnown) {
            transaction.failAsNotHeld();
        }
        return ack.isResponseRequired() && transaction == null ? jms.synced() : DONE;
    }

    private CompletableFuture<?> remove(RemoveInfo info) {
        DataStructure removed = checked(info.getObjectId());
        int producers = windowed.size();
        windowed.removeIf(id -> id.equals(removed) || id.getParentId().equals(removed));
        output.connection.socket().releaseMemory((long) PRODUCER_BYTES * (producers - windowed.size()));
        List<CompletableFuture<?>> closed = new ArrayList<>();
        consumers
                .entrySet()
                .removeIf(one -> (removed instanceof ConnectionId
                                || one.getKey().equals(removed)
                                || one.getKey().getParentId().equals(removed))
                        && closed.add(one.getValue().close(info.getLastDeliveredSequenceId())));
        CompletableFuture<Void> all = CompletableFuture.allOf(closed.toArray(CompletableFuture[]::new));
        return removed instanceof ConnectionId ? all.thenComposeAsync(ok -> close(), output.connection.loop()) : all;
    }

    CompletableFuture<Void> close() {
        isClosed = true;
        advisories.close();
        consumers.values().forEach(OpenWireConsumer::endPull);
        return jms.close();
    }
}
