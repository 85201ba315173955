package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.message.TestSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A consumer of a feed whose records have their offsets as values. One thread. */
final class TestConsumer implements MessageReceiver {
    final List<Long> offsets = new ArrayList<>();
    final List<Integer> deliveryCounts = new ArrayList<>();
    final List<HeldMessage> held = new ArrayList<>();
    final CompletableFuture<Refusal> ended = new CompletableFuture<>();
    final CompletableFuture<QueueConsumer> running;

    CompletableFuture<?> room = CompletableFuture.completedFuture(null);

    TestConsumer(Feed feed, Credit... credits) {
        this(feed, new ConsumerOptions("c", false, 0, List.of(credits)));
    }

    TestConsumer(Feed feed, ConsumerOptions options) {
        this(feed, options, new TestSocket());
    }

    TestConsumer(Feed feed, ConsumerOptions options, TestSocket socket) {
        running = feed.consume(new QueueName("q", true, false), options, this, socket.connection);
    }

    @Override
    public CompletableFuture<?> receive(List<HeldMessage> messages) {
        for (HeldMessage one : messages) {
            offsets.add(Long.parseLong(one.message().body().toStringUtf8()));
            deliveryCounts.add(one.deliveryCount());
        }
        held.addAll(messages);
        return room;
    }

    @Override
    public void ended(Refusal cause) {
        ended.complete(cause);
    }

    void settleAll(Verdict verdict) {
        List<HeldMessage> all = List.copyOf(held);
        held.clear();
        all.forEach(one -> one.settle(verdict));
    }
}
