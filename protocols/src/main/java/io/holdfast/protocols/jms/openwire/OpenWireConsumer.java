package io.holdfast.protocols.jms.openwire;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.protocols.jms.JmsConsumer;
import io.holdfast.protocols.jms.JmsDelivery;
import io.holdfast.protocols.jms.JmsDestination;
import io.holdfast.protocols.jms.JmsMessage;
import io.holdfast.protocols.jms.JmsSession;
import io.holdfast.protocols.jms.JmsSubscription;
import io.holdfast.protocols.jms.JmsTransaction;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.RemoveInfo;
import org.jspecify.annotations.Nullable;

/** A consumer of OpenWire: its prefetch or its pull, and the messages that it has not acknowledged. On the event loop. */
final class OpenWireConsumer implements JmsConsumer.Sink {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final long PULL_MS_MAX = TimeUnit.DAYS.toMillis(365);
    private static final String POLICY = "RedeliveryPolicy";

    /** No queue limits the sequences of settled messages. ActiveMQ's client has a prefetch below this. */
    private static final int REMEMBERED_MAX = 1 << 15;

    /** @param id the hash of the message's id */
    private record Sent(long id, JmsDelivery delivery) {}

    private final OpenWireOutput output;
    private final ConsumerId id;
    private final JmsDestination source;
    private final boolean isBrowser;
    /**
     * A subscriber that is not durable never gets a message again. Its client can acknowledge only after half of a large prefetch, so the queue
     * must not hold these messages.
     */
    private final boolean isSettledAtOnce;

    private final LongSupplier sequences;
    private final long firstSequence;
    private final JmsConsumer consumer;
    private final Runnable whenEnded;

    /** For the ids of messages from other protocols. */
    private final ProducerId producer = new ProducerId("ID:holdfast-" + UUID.randomUUID() + ":0:0");

    /** By sequence. */
    private final NavigableMap<Long, Sent> sent = new TreeMap<>();

    /** The sequences that count for the prefetch. Any acknowledgement frees one, also one that settles nothing. */
    private final NavigableSet<Long> prefetched = new TreeSet<>();

    private int prefetch;
    private long count;
    private long lastSequence;

    /** Completes when the pull has its answer. */
    private CompletableFuture<Void> pull = DONE;

    /** @param whenEnded runs if the node ends it, because its client need not remove it then */
    OpenWireConsumer(
            JmsSession jms, OpenWireOutput output, ConsumerInfo info, LongSupplier sequences, Runnable whenEnded) {
        this.whenEnded = whenEnded;
        this.output = output;
        this.sequences = sequences;
        firstSequence = sequences.getAsLong();
        id = info.getConsumerId();
        source = OpenWireMessages.destination(info.getDestination());
        isBrowser = info.isBrowser();
        isSettledAtOnce = source.isTopic() && !info.isDurable() && !isBrowser;
        prefetch = info.getPrefetchSize();
        consumer = new JmsConsumer(
                jms,
                new JmsConsumer.Terms(
                        source,
                        new ConsumerOptions(
                                id.toString(),
                                info.isExclusive(),
                                info.getPriority(),
                                List.of(),
                                MessageSelector.of(info.getSelector())),
                        info.isDurable()
                                ? new JmsSubscription(jms.clientId(), info.getSubscriptionName(), true, false)
                                : null,
                        info.isNoLocal(),
                        isBrowser),
                this);
    }

    CompletableFuture<?> start() {
        updateCredit();
        return FutureFailures.caught(consumer::start)
                .thenRunAsync(
                        () -> {
                            if (isBrowser) {
                                consumer.drained().thenRun(() -> output.send(dispatch()));
                            }
                        },
                        output.connection.loop());
    }

    void setPrefetch(int messages) {
        prefetch = messages;
        updateCredit();
    }

    private void updateCredit() {
        consumer.setCredit(prefetch > 0 ? prefetch - prefetched.size() : pull.isDone() ? 0 : 1);
    }

    /** @param timeoutMs 0 for none; negative not to wait */
    void pull(long timeoutMs) {
        endPull();
        CompletableFuture<Void> own = new CompletableFuture<>();
        pull = own;
        updateCredit();
        if (timeoutMs != 0 && !isBrowser) {
            Future<?> timer = output.connection.schedule(
                    Duration.ofMillis(Longs.constrainToRange(timeoutMs, 0, PULL_MS_MAX)),
                    () -> consumer.drained().thenRun(() -> {
                        if (own.complete(null)) {
                            updateCredit();
                            output.send(dispatch());
                        }
                    }));
            own.thenRun(() -> timer.cancel(false));
        }
    }

    void endPull() {
        pull.complete(null);
    }

    /** Without a message, it ends a pull or a browse. */
    private MessageDispatch dispatch() {
        MessageDispatch dispatch = new MessageDispatch();
        dispatch.setConsumerId(id);
        dispatch.setDestination(OpenWireMessages.destination(source));
        return dispatch;
    }

    @Override
    public CompletableFuture<?> send(JmsDelivery delivery, JmsMessage message) {
        long sequence = sequences.getAsLong();
        lastSequence = sequence;
        MessageId fallback = new MessageId(producer, ++count);
        fallback.setBrokerSequenceId(sequence);
        OpenWireMessages.Outgoing out = OpenWireMessages.write(message, source, fallback);
        out.message().setRedeliveryCounter(delivery.redeliveries());
        MessageDispatch dispatch = dispatch();
        dispatch.setMessage(out.message());
        dispatch.setRedeliveryCounter(delivery.redeliveries());
        output.connection.output().delivery(output.codec.write(dispatch, out.body()));
        prefetched.add(sequence);
        if (isSettledAtOnce && prefetched.size() > REMEMBERED_MAX) {
            prefetched.pollFirst();
        }
        if (isBrowser || isSettledAtOnce) {
            delivery.settle(Verdict.ACCEPT);
        } else {
            sent.put(sequence, new Sent(hash(out.message().getMessageId()), delivery));
            delivery.whenEnded(() -> sent.remove(sequence));
        }
        endPull();
        return DONE;
    }

    private static long hash(MessageId message) {
        return Hashing.farmHashFingerprint64()
                        .hashUnencodedChars(String.valueOf(message.getProducerId()))
                        .asLong()
                + message.getProducerSequenceId();
    }

    /** Returns false if this consumer does not hold the messages. */
    boolean acknowledge(MessageAck ack, @Nullable JmsTransaction transaction) {
        if (isBrowser || isSettledAtOnce) {
            prefetched
                    .headSet(ack.getLastMessageId().getBrokerSequenceId(), true)
                    .clear();
            updateCredit();
            return true;
        }
        NavigableMap<Long, Sent> named = named(ack);
        List<Sent> messages = ack.isDeliveredAck() || ack.isRedeliveredAck() ? List.of() : List.copyOf(named.values());
        if (named.isEmpty()) {
            return false;
        }
        prefetched.subSet(named.firstKey(), true, named.lastKey(), true).clear();
        for (Sent one : messages) {
            if (transaction != null) {
                transaction.accept(one.delivery);
            } else if (ack.isPoisonAck() || ack.isExpiredAck()) {
                one.delivery.reject(cause(ack));
            } else {
                one.delivery.settle(Verdict.ACCEPT);
            }
        }
        updateCredit();
        return true;
    }

    /** A queue keeps only the start of a reason. The settings of the client's policy would displace the listener's exception. */
    private static String cause(MessageAck ack) {
        String text = ack.getPoisonCause() == null
                ? ""
                : Objects.toString(ack.getPoisonCause().getMessage(), "");
        int from = text.indexOf(POLICY + " {");
        int until = text.indexOf('}', from);
        return from < 0 || until < 0 ? text : text.substring(0, from + POLICY.length()) + text.substring(until + 1);
    }

    /** The deliveries of an earlier connection can have come in another order. A range of them counts only if its size still fits. */
    private NavigableMap<Long, Sent> named(MessageAck ack) {
        MessageId lastId = ack.getLastMessageId();
        MessageId firstId = ack.getFirstMessageId();
        boolean isSingle = ack.isIndividualAck()
                || (ack.getMessageCount() == 1 && (firstId == null ? !ack.isStandardAck() : firstId.equals(lastId)));
        long last = sequenceOf(lastId);
        long first = isSingle ? last : firstId == null ? 0 : sequenceOf(firstId);
        if (first < 0 || first > last) {
            return Collections.emptyNavigableMap();
        }
        NavigableMap<Long, Sent> range = sent.subMap(first, true, last, true);
        return isSingle
                        || (isOwn(lastId) && (firstId == null || isOwn(firstId)))
                        || range.size() == ack.getMessageCount()
                ? range
                : Collections.emptyNavigableMap();
    }

    /** Whether this consumer has sent it, and not one of an earlier connection. It can be settled by now. */
    private boolean isOwn(MessageId message) {
        return message.getBrokerSequenceId() >= firstSequence && message.getBrokerSequenceId() <= lastSequence;
    }

    /** -1 for a message of an earlier connection that has not come again. */
    private long sequenceOf(MessageId message) {
        if (isOwn(message)) {
            return message.getBrokerSequenceId();
        }
        long wanted = hash(message);
        return sent.entrySet().stream()
                .filter(one -> one.getValue().id == wanted)
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(-1);
    }

    @Override
    public void ended(Refusal cause) {
        if (JmsSession.isOfThisNode(cause)) {
            output.close();
            return;
        }
        close(RemoveInfo.LAST_DELIVERED_UNKNOWN);
        whenEnded.run();
        // First, because a program may close its connection as soon as its browser ends.
        output.report(cause);
        if (isBrowser) { // its client would wait for ever
            output.send(dispatch());
        }
        ConsumerControl control = new ConsumerControl();
        control.setConsumerId(id);
        control.setClose(true);
        output.send(control);
    }

    /** @param lastSeen the sequence of the last message that the program has got. Older clients send 0 if they do not know it */
    CompletableFuture<Void> close(long lastSeen) {
        endPull();
        CompletableFuture<Void> closed = consumer.close();
        boolean isKnown = lastSeen > 0 || lastSeen == RemoveInfo.LAST_DELIVERED_UNSET;
        new TreeMap<>(sent)
                .forEach((sequence, one) -> one.delivery.settle(
                        isKnown && sequence > lastSeen && prefetched.contains(sequence)
                                ? Verdict.UNSEEN
                                : Verdict.RELEASE));
        return closed;
    }
}
