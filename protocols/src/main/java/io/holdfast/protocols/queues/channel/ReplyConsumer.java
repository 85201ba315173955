package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveReceiver;
import io.holdfast.node.subject.live.LiveSubscription;
import io.holdfast.node.subject.live.SubscriberBacklog;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The consumer of an AMQP or STOMP channel's direct replies. It gets each at most once, and ends with an error if it is too slow for one. Any
 * thread.
 */
final class ReplyConsumer implements LiveReceiver, QueueConsumer {
    /** About the heap that the objects of a reply take. */
    private static final int OVERHEAD_BYTES = 256;

    final String address = ReplyAddresses.next();

    private final MessageReceiver receiver;
    private final Executor executor;
    private final SubscriberBacklog backlog;
    private final LiveSubscription subscription;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    // Guarded by this object.
    private List<HeldMessage> waiting = new ArrayList<>();
    private long waitingBytes;
    /** The receiver is being called, or has no room. */
    private boolean isBusy;

    private boolean isCalling;
    private volatile boolean isCancelled;

    /** There is no queue to which it could return. */
    private record Reply(BrokerMessage message) implements HeldMessage {
        @Override
        public int deliveryCount() {
            return 1;
        }

        @Override
        public void settle(Verdict verdict) {}
    }

    ReplyConsumer(LiveBus bus, MessageReceiver receiver, Executor executor) {
        this.receiver = receiver;
        this.executor = executor;
        backlog = bus.openBacklog(() -> executor.execute(this::evict));
        try {
            subscription = bus.subscribe(
                    SubjectFilter.of(Objects.requireNonNull(ReplyAddresses.inbox(address))), null, false, this);
        } catch (RuntimeException e) {
            backlog.close();
            throw e;
        }
    }

    @Override
    public boolean receive(LiveMessage live, @Nullable Object sender) {
        long bytes = live.record().sizeInBytes() + OVERHEAD_BYTES;
        if (backlog.offer(bytes)) {
            Reply reply = new Reply(MessageRecords.toMessage(RecordConversion.toApi(live.record()), address));
            if (addFirst(reply, bytes)) {
                pass();
            }
        } else {
            executor.execute(this::endAsSlow);
        }
        return true;
    }

    /** Returns whether the caller must pass it on. */
    private synchronized boolean addFirst(Reply reply, long bytes) {
        waiting.add(reply);
        waitingBytes += bytes;
        boolean wasBusy = isBusy;
        isBusy = true;
        return !wasBusy;
    }

    private void pass() {
        List<HeldMessage> replies;
        long bytes;
        synchronized (this) {
            if (isCancelled || waiting.isEmpty()) {
                isBusy = false;
                return;
            }
            replies = waiting;
            bytes = waitingBytes;
            waiting = new ArrayList<>();
            waitingBytes = 0;
            isCalling = true;
        }
        try {
            receiver.receive(replies)
                    .whenCompleteAsync(
                            (room, failure) -> {
                                backlog.release(bytes);
                                pass();
                            },
                            executor);
        } finally {
            synchronized (this) {
                isCalling = false;
            }
            if (isCancelled) {
                ended.complete(null);
            }
        }
    }

    private void evict() {
        synchronized (this) {
            backlog.countDropped(waiting.size());
            waiting = new ArrayList<>();
        }
        endAsSlow();
    }

    private void endAsSlow() {
        if (!isCancelled) {
            cancel().thenRun(() -> receiver.ended(
                    Refusal.of(ErrorReason.ERROR_REASON_OVERLOADED, "read replies faster: the node has dropped some")));
        }
    }

    @Override
    public SubscriberBacklog backlog() {
        return backlog;
    }

    boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public CompletableFuture<Void> cancel() {
        boolean isQuiet;
        synchronized (this) {
            if (isCancelled) {
                return ended;
            }
            isCancelled = true;
            isQuiet = !isCalling;
        }
        subscription.close();
        backlog.close();
        if (isQuiet) {
            ended.complete(null);
        }
        return ended;
    }
}
