package io.holdfast.node.gateway;

import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.BrowsedPage;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Gives a receiver the messages of a queue, page by page, and leaves them there. A settlement only returns credit. On the event loop. */
public final class BrowsingConsumer implements QueueConsumer {
    private static final int PAGE_MESSAGES = 200;
    private static final Duration RETRY_AFTER = Duration.ofMillis(500);

    private final CommandConnection connection;
    private final BrokerChannel channel;
    private final String queue;
    private final MessageSelector selector;
    private final Credit credit;
    private final MessageReceiver receiver;
    private final Runnable wake;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private String token = "";
    private CompletableFuture<?> received = CompletableFuture.completedFuture(null);
    private boolean isCancelled;

    /** @param options of its credits, only the first counts */
    public BrowsingConsumer(
            CommandConnection connection,
            BrokerChannel channel,
            String queue,
            ConsumerOptions options,
            MessageReceiver receiver) {
        this.connection = connection;
        this.channel = channel;
        this.queue = queue;
        this.receiver = receiver;
        selector = options.selector();
        credit = options.credits().isEmpty()
                ? new Credit(Credit.UNLIMITED)
                : options.credits().get(0);
        wake = () -> connection.execute(this::nextPage);
        wake.run();
    }

    private void nextPage() {
        int granted = isCancelled ? 0 : credit.take(PAGE_MESSAGES, wake);
        if (granted == 0) {
            return;
        }
        Timer timer = (task, nanos) -> connection.schedule(Duration.ofNanos(nanos), () -> connection.execute(task));
        Retry.every(RETRY_AFTER, timer)
                .run(() -> deliverPage(granted), failure -> !isCancelled && isShortage(failure))
                .thenCompose(ok -> CompletableFuture.allOf(received))
                .whenCompleteAsync(
                        (ok, failure) -> {
                            if (isCancelled) {
                                return;
                            }
                            if (failure != null) {
                                receiver.ended(Errors.refusal(failure));
                            } else if (token.isEmpty()) {
                                finished.complete(null);
                            } else {
                                nextPage();
                            }
                        },
                        connection::execute);
    }

    /** A browser waits like a consumer, because a program of JMS would take a refusal for the end of the queue. */
    private static boolean isShortage(Throwable failure) {
        ErrorReason reason = Errors.refusal(failure).reason();
        return reason == ErrorReason.ERROR_REASON_OVERLOADED || reason == ErrorReason.ERROR_REASON_QUOTA_EXCEEDED;
    }

    private CompletableFuture<Void> deliverPage(int granted) {
        return connection.deliverResult(
                context -> channel.browse(context, queue, token, granted),
                page -> page.messages().stream()
                        .mapToLong(one -> one.message().body().size())
                        .sum(),
                page -> pass(page, granted));
    }

    private void pass(BrowsedPage page, int granted) {
        token = page.next();
        List<HeldMessage> wanted = page.messages().stream()
                .filter(one -> selector.matches(one.message(), one.deliveryCount()))
                .<HeldMessage>map(Shown::new)
                .toList();
        credit.giveBack(granted - wanted.size());
        if (!wanted.isEmpty() && !isCancelled) {
            received = receiver.receive(wanted);
        }
    }

    /** Completes after the last message, and not at all if the browser ends before. */
    @Override
    public CompletableFuture<Void> drained() {
        return finished;
    }

    @Override
    public CompletableFuture<Void> cancel() {
        isCancelled = true;
        credit.forget(wake);
        return CompletableFuture.completedFuture(null);
    }

    private final class Shown implements HeldMessage {
        private final AtomicBoolean isSettled = new AtomicBoolean();
        private final int deliveryCount;
        private BrokerMessage message;

        Shown(BrowsedPage.Entry entry) {
            message = entry.message();
            deliveryCount = entry.deliveryCount();
        }

        @Override
        public BrokerMessage message() {
            return message;
        }

        @Override
        public void passedOn() {
            message = BrokerMessage.EMPTY;
        }

        @Override
        public int deliveryCount() {
            return deliveryCount;
        }

        @Override
        public void settle(Verdict verdict) {
            if (isSettled.compareAndSet(false, true)) {
                credit.giveBack(1);
            }
        }
    }
}
