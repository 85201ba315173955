package io.holdfast.protocols.jms;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.BrowsingConsumer;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.LinkCredit;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.message.UnsentMessages;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.Binding;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A consumer or browser of JMS. It passes messages to its protocol as far as the client has credit. On the event loop, except as a receiver. */
public final class JmsConsumer implements MessageReceiver {
    private static final int OWN_BYTES = 4 << 10;

    /** Messages that have crossed a withdrawal of credit wait so long for new credit. */
    private static final Duration CREDIT_WAIT = Duration.ofMillis(500);

    private static final Duration STANDBY_RETRY = Duration.ofMillis(500);
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** The protocol's side. */
    public interface Sink {
        /** Completes when the connection has the whole message. */
        CompletableFuture<?> send(JmsDelivery delivery, JmsMessage message);

        void ended(Refusal cause);
    }

    /**
     * @param options without credits
     * @param isNoLocal whether to leave out the messages that this client publishes to a topic
     */
    public record Terms(
            JmsDestination destination,
            ConsumerOptions options,
            @Nullable JmsSubscription subscription,
            boolean isNoLocal,
            boolean isBrowser) {}

    private final JmsSession session;
    private final CommandConnection connection;
    private final Terms terms;
    private final Sink sink;
    private final LinkCredit credit = new LinkCredit();
    private final UnsentMessages unsent = new UnsentMessages();
    private final CompletableFuture<Void> firstSent = new CompletableFuture<>();
    private CompletableFuture<Void> allSent = DONE;
    private CompletableFuture<?> sending = DONE;
    private CompletableFuture<Void> lastDrain = DONE;
    private CompletableFuture<QueueConsumer> inQueue = CompletableFuture.completedFuture(() -> DONE);
    private boolean awaitsCredit;
    private boolean isClosed;

    /** @throws Refusal if the node has no memory for it */
    public JmsConsumer(JmsSession session, Terms terms, Sink sink) {
        this.session = session;
        this.terms = terms;
        this.sink = sink;
        connection = session.connection;
        connection.socket().takeMemory(heapBytes());
        session.consumers.add(this);
        session.metrics.consumers().inc();
    }

    private long heapBytes() {
        return OWN_BYTES
                + terms.options.selector().bytes()
                + 4L * terms.options.name().length();
    }

    /** If it has credit already, a message that waits in its queue is sent before the result completes. */
    public CompletableFuture<?> start() {
        MessageSelector selector = terms.isNoLocal
                ? terms.options.selector().without(JmsMessage.SENDER, session.clientId)
                : terms.options.selector();
        return session.declarations()
                .queueOf(terms.destination, selector, terms.subscription)
                .thenComposeAsync(this::consumeOrAbandon, connection.loop())
                .thenComposeAsync(started -> awaitBacklog(), connection.loop());
    }

    /**
     * ActiveMQ's client only looks into its prefetch, often for a few milliseconds, and then closes the consumer. A lease needs a write to the
     * disks, so such a program would never get a message.
     */
    private CompletableFuture<?> awaitBacklog() {
        boolean hasNewQueue = terms.destination.isTopic() && terms.subscription == null;
        return credit.left() == 0 || terms.isBrowser || hasNewQueue
                ? DONE
                : CompletableFuture.anyOf(firstSent, whenDrained());
    }

    private CompletableFuture<QueueConsumer> consumeOrAbandon(String queue) {
        CompletableFuture<QueueConsumer> started = FutureFailures.caught(() -> consume(queue));
        if (!terms.destination.isTopic() || (terms.subscription != null && terms.subscription.isDurable())) {
            return started;
        }
        Supplier<CompletableFuture<QueueConsumer>> abandon =
                () -> session.declarations().abandon(queue).thenCompose(ok -> started);
        return isClosed ? abandon.get() : started.exceptionallyCompose(refused -> abandon.get());
    }

    /** Starts on its durable subscription as that is. */
    public CompletableFuture<?> resume() {
        return consume(Objects.requireNonNull(terms.subscription).queue());
    }

    private CompletableFuture<QueueConsumer> consume(String queue) {
        if (isClosed) {
            return inQueue;
        }
        boolean isTopic = terms.destination.isTopic();
        ConsumerOptions asked = terms.options;
        ConsumerOptions options = new ConsumerOptions(
                asked.name(),
                terms.subscription == null ? asked.isExclusive() : !terms.subscription.isShared(),
                asked.priority(),
                List.of(credit.window()),
                isTopic ? MessageSelector.ALL : asked.selector(),
                !isTopic && asked.isExclusive());
        inQueue = terms.isBrowser && !isTopic
                ? browse(queue, options)
                : session.channel
                        .consume(queue, options, this)
                        .exceptionally(failure -> standBy(queue, Errors.refusal(failure)));
        return inQueue;
    }

    /** A browser of JMS can throw only at its start. Later, a refusal looks like the end of the queue. */
    private CompletableFuture<QueueConsumer> browse(String queue, ConsumerOptions options) {
        return session.channel
                .checkMayBrowse(queue)
                .thenApplyAsync(
                        allowed -> new BrowsingConsumer(connection, session.channel, queue, options, this),
                        connection.loop());
    }

    /** ActiveMQ never refuses a consumer because of an exclusive one. */
    private QueueConsumer standBy(String queue, Refusal why) {
        if (terms.destination.isTopic() || why.reason() != ErrorReason.ERROR_REASON_CONSUMER_EXCLUSIVE) {
            throw why;
        }
        connection.schedule(
                STANDBY_RETRY,
                () -> consume(queue).whenComplete((started, failure) -> {
                    if (failure != null) {
                        ended(Errors.refusal(failure));
                    }
                }));
        return () -> DONE;
    }

    /** How many more messages the client wants. */
    public void setCredit(int messages) {
        credit.set(Math.max(0, messages));
        sendUnsent();
    }

    /**
     * Completes on the event loop when the client has got the ready messages, or a browser all. A later call replaces this one, which then never
     * completes: the requests of a client that does not read must not pile up.
     */
    public CompletableFuture<Void> drained() {
        boolean isIdle = lastDrain.isDone();
        lastDrain = new CompletableFuture<>();
        if (isIdle) {
            drain(lastDrain);
        }
        return lastDrain;
    }

    private CompletableFuture<Void> whenDrained() {
        return inQueue.thenCompose(QueueConsumer::drained)
                .exceptionally(neverStarted -> null)
                .thenComposeAsync(ok -> allSent, connection.loop());
    }

    private void drain(CompletableFuture<Void> asked) {
        whenDrained().thenRun(() -> {
            if (asked.equals(lastDrain)) {
                asked.complete(null);
            } else {
                drain(lastDrain);
            }
        });
    }

    @Override
    public @Nullable Binding subscribedTo() {
        return terms.destination.isTopic() ? terms.destination.binding("") : null;
    }

    @Override
    public CompletableFuture<?> receive(List<HeldMessage> messages) {
        return DONE.thenComposeAsync(
                        ok -> {
                            unsent.add(messages);
                            allSent = allSent.isDone() ? new CompletableFuture<>() : allSent;
                            if (isClosed) {
                                giveBack();
                            }
                            sendUnsent();
                            return allSent;
                        },
                        connection.loop())
                .thenCompose(ok -> connection.output().whenRoom());
    }

    private void sendUnsent() {
        while (sending.isDone() && credit.left() > 0) {
            HeldMessage next = unsent.next();
            if (next == null) {
                break;
            }
            sending = send(next);
            if (!sending.isDone()) {
                sending.thenRunAsync(this::sendUnsent, connection.loop());
            }
        }
        if (sending.isDone() && unsent.isEmpty()) {
            allSent.complete(null);
        } else if (sending.isDone() && !awaitsCredit && !terms.isBrowser) {
            awaitsCredit = true;
            connection.schedule(CREDIT_WAIT, () -> {
                awaitsCredit = false;
                if (credit.left() == 0 && !unsent.isEmpty()) {
                    giveBack();
                }
            });
        }
    }

    private CompletableFuture<?> send(HeldMessage held) {
        credit.spend();
        session.metrics.delivered(connection, 1);
        CompletableFuture<?> sent =
                FutureFailures.caught(() -> sink.send(new JmsDelivery(held, credit), new JmsMessage(held.message())));
        return sent.handle((ok, failure) -> {
            held.passedOn();
            firstSent.complete(null);
            if (failure != null) {
                held.settle(Verdict.RELEASE);
                ended(Errors.refusal(failure));
            }
            return null;
        });
    }

    private void giveBack() {
        unsent.giveBack();
        allSent.complete(null);
    }

    @Override
    public void ended(Refusal cause) {
        connection.execute(() -> {
            if (!isClosed) {
                sink.ended(cause);
            }
        });
    }

    /** The protocol then settles the deliveries. Completes when other consumers can get these messages. It never fails. */
    public CompletableFuture<Void> close() {
        if (!isClosed) {
            isClosed = true;
            credit.set(0);
            giveBack();
            session.consumers.remove(this);
            session.metrics.consumers().dec();
            connection.socket().releaseMemory(heapBytes());
        }
        return inQueue.thenCompose(QueueConsumer::cancel)
                .exceptionally(neverStarted -> null)
                .thenComposeAsync(ok -> session.synced(), connection.loop());
    }
}
