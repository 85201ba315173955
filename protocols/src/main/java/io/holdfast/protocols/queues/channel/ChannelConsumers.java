package io.holdfast.protocols.queues.channel;

import com.google.common.primitives.Ints;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerChannel.GetResult;
import io.holdfast.node.message.BrowsedPage;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.queue.feed.LeasedMessage;
import io.holdfast.node.request.OpenCall;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Start;
import io.holdfast.v1.TransactionRef;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages the consumers of an AMQP or STOMP channel, for logged and temporary queues. It applies the limits of the user, and knows what the
 * channel holds. Any thread; no method blocks.
 */
final class ChannelConsumers implements OpenCall {
    private static final String CALL = "Receive";

    private final NodeConsumers all;
    private final ConsumerConnection connection;
    private final Supplier<RequestContext> contexts;
    private final Function<String, CompletableFuture<DeclaredQueue>> queues;
    private final HeldMessages held = new HeldMessages(System::nanoTime);
    private final Set<ChannelConsumer> consumers = ConcurrentHashMap.newKeySet();

    private final ChannelGets gets = new ChannelGets(held);
    private volatile boolean usesTemporary;
    private boolean isClosed;

    ChannelConsumers(
            NodeConsumers all,
            ConsumerConnection connection,
            Supplier<RequestContext> contexts,
            Function<String, CompletableFuture<DeclaredQueue>> queues) {
        this.all = all;
        this.connection = connection;
        this.contexts = contexts;
        this.queues = queues;
    }

    CompletableFuture<QueueConsumer> consume(String queue, ConsumerOptions asked, MessageReceiver receiver) {
        ConsumerOptions options = asked.effective();
        RequestContext context = contexts.get();
        CompletableFuture<SourceQueue> found = find(context, queue)
                .thenCompose(source ->
                        all.logged.prepare(context, source.queue(), options).thenApply(ok -> source));
        return found.thenCompose(source -> {
            ChannelConsumer consumer = new ChannelConsumer(source, held, throttled(receiver), consumers::remove);
            whileOpen(() -> consumers.add(consumer));
            consumer.listIn(context.client(), options);

            return consumer.start(
                    source.queue().hasLogged()
                            ? all.logged.consume(source.queue(), options, consumer, connection)
                            : all.temporary.consume(context, source.queue(), options, consumer));
        });
    }

    private MessageReceiver throttled(MessageReceiver receiver) {
        Principal principal = contexts.get().principal();
        return new MessageReceiver() {
            @Override
            public CompletableFuture<?> receive(List<HeldMessage> messages) {
                return all.rates.hasLimits(principal)
                        ? CompletableFuture.allOf(charge(messages), receiver.receive(messages))
                        : receiver.receive(messages);
            }

            @Override
            public @Nullable Binding subscribedTo() {
                return receiver.subscribedTo();
            }

            @Override
            public void activeChanged(boolean isActive) {
                receiver.activeChanged(isActive);
            }

            @Override
            public void ended(Refusal cause) {
                receiver.ended(cause);
            }
        };
    }

    /** Completes when the user's limit for consuming has room for these messages. */
    private CompletableFuture<Void> charge(List<HeldMessage> messages) {
        long bytes = messages.stream().mapToLong(HeldMessage::bodyBytes).sum();
        return all.rates.deliver(contexts.get(), Ints.saturatedCast(bytes), false);
    }

    CompletableFuture<Optional<GetResult>> get(String queue) {
        RequestContext context = contexts.get();
        return find(context, queue).thenCompose(source -> {
            whileOpen(() -> {});
            CompletableFuture<Optional<GetResult>> got =
                    source.queue().hasLogged() ? getLogged(source.queue()) : getTemporary(context, source.queue());
            return got.thenCompose(
                    found -> found.isEmpty() ? CompletableFuture.completedFuture(found) : hold(found.get(), source));
        });
    }

    private CompletableFuture<Optional<GetResult>> getLogged(DeclaredQueue queue) {
        return all.logged
                .get(queue, connection)
                .thenApply(found -> found.map(got -> new GetResult(got.message(), got.remaining(), true)));
    }

    private CompletableFuture<Optional<GetResult>> getTemporary(RequestContext context, DeclaredQueue queue) {
        return all.temporary
                .get(context, queue)
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : all.temporary
                                .counts(context, queue, false)
                                .handle((counts, failure) -> Optional.of(
                                        new GetResult(found.get(), failure == null ? counts.getReady() : 0, false))));
    }

    private CompletableFuture<Optional<GetResult>> hold(GetResult got, SourceQueue source) {
        List<HeldMessage> passed = gets.hold(contexts.get().client(), source, got.message());
        return charge(passed)
                .thenApply(ok -> passed.stream()
                        .findFirst()
                        .map(message -> new GetResult(message, got.remaining(), got.isCounted())));
    }

    CompletableFuture<Void> accept(String queue, int partition, List<Long> offsets, boolean isCumulative) {
        RequestContext context = contexts.get();
        return queues.apply(queue)
                .thenCompose(found -> all.logged.accept(context, found, partition, offsets, isCumulative));
    }

    CompletableFuture<?> include(String queue, int partition, Start from) {
        RequestContext context = contexts.get();
        return queues.apply(queue).thenCompose(found -> all.logged.include(context, found, partition, from));
    }

    CompletableFuture<?> exclude(String queue, int partition, int consumersMax) {
        RequestContext context = contexts.get();
        return queues.apply(queue).thenCompose(found -> all.logged.exclude(context, found, partition, consumersMax));
    }

    CompletableFuture<?> checkMayConsume(String queue) {
        return find(contexts.get(), queue);
    }

    CompletableFuture<?> checkMayBrowse(String queue) {
        return find(contexts.get(), queue);
    }

    CompletableFuture<BrowsedPage> browse(RequestContext context, String queue, String token, int messagesMax) {
        return find(context, queue)
                .thenCompose(source -> all.browse(context, source.queue(), token, messagesMax)
                        .thenApply(page -> new BrowsedPage(
                                page.messages().stream()
                                        .map(one -> new BrowsedPage.Entry(
                                                HeldMessages.shown(one.message(), source.hidesUserId()),
                                                one.deliveryCount()))
                                        .toList(),
                                page.next())));
    }

    private CompletableFuture<SourceQueue> find(RequestContext context, String name) {
        return all.rates
                .admit(context, 0, true)
                .thenCompose(ok -> queues.apply(name))
                .thenApply(queue -> {
                    if (queue.hasTemporary()) {
                        usesTemporary = true;
                    }
                    return SourceQueue.of(
                            all.node.state().image(), queue, all.node.access().isEnforced());
                });
    }

    private synchronized void whileOpen(Runnable step) {
        if (isClosed) {
            throw Refusal.invalid("open another channel: this one is closed");
        }
        all.add(this);
        step.run();
    }

    /** Completes when the settlements so far have taken effect, or have failed. It never fails. */
    CompletableFuture<Void> synced() {
        return usesTemporary ? CompletableFuture.allOf(held.synced(), all.temporary.synced()) : held.synced();
    }

    /** See {@link BrokerChannel#close}. */
    CompletableFuture<Void> close() {
        synchronized (this) {
            isClosed = true;
            all.remove(this);
        }
        CompletableFuture<Void> cancelled = CompletableFuture.allOf(
                consumers.stream().map(ChannelConsumer::cancel).toArray(CompletableFuture[]::new));
        held.close();
        gets.unlistSettled();
        return cancelled.thenCompose(ok -> synced());
    }

    // ---- transactions

    static boolean hasLogged(List<HeldMessage> messages) {
        return !HeldMessages.logged(messages).isEmpty();
    }

    /** See {@link LeasedMessage#acceptIn}. It leaves out the messages that are not of logged queues. */
    static CompletableFuture<Void> acceptIn(TransactionRef transaction, List<HeldMessage> messages) {
        return LeasedMessage.acceptIn(transaction, HeldMessages.logged(messages));
    }

    // ---- regular checks

    void releaseOverdue() {
        held.releaseOverdue();
        gets.unlistSettled();
    }

    @Override
    public void checkAgain() {
        if (all.node.state().isLoading()) {
            return;
        }
        for (ChannelConsumer consumer : consumers) {
            try {
                all.node.access().check(contexts.get(), CALL, consumer.needs());
            } catch (Refusal lost) {
                consumer.end(lost);
            }
        }
    }
}
