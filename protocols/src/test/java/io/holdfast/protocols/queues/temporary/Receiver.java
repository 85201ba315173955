package io.holdfast.protocols.queues.temporary;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A consumer that keeps what it gets. */
final class Receiver implements MessageReceiver {
    final List<HeldMessage> messages = new ArrayList<>();
    final List<ErrorReason> ends = new ArrayList<>();
    final CompletableFuture<QueueConsumer> started;
    CompletableFuture<Void> room = CompletableFuture.completedFuture(null);

    Receiver(QueueAccess queue, Credit... credits) {
        this(queue, new ConsumerOptions("test", false, 0, List.of(credits)));
    }

    Receiver(QueueAccess queue, ConsumerOptions options) {
        started = TemporaryConsumer.start(queue, options, this);
    }

    @Override
    public CompletableFuture<?> receive(List<HeldMessage> received) {
        messages.addAll(received);
        return room;
    }

    @Override
    public void ended(Refusal cause) {
        ends.add(cause.reason());
    }

    CompletableFuture<Void> cancel() {
        return started.thenCompose(QueueConsumer::cancel);
    }

    List<String> bodies() {
        return messages.stream().map(Receiver::body).toList();
    }

    static String body(HeldMessage held) {
        return held.message().body().toStringUtf8();
    }
}
