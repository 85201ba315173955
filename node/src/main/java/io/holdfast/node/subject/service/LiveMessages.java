package io.holdfast.node.subject.service;

import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.response.ReadAllowance;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveReceiver;
import io.holdfast.node.subject.live.SubscriberBacklog;
import io.holdfast.node.subject.router.Router;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.SubjectMessage;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The live messages that wait for one subscriber. Publishers add them on their threads; all else runs in {@code inOrder}. */
final class LiveMessages {
    /** The memory of a message besides its bytes. */
    private static final int OBJECT_BYTES = 100;

    private final SubscribeResponses responses;
    private final Executor inOrder;
    private final SubscriberBacklog backlog;
    private final Queue<LiveMessage> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isSendDue = new AtomicBoolean();
    private boolean isRunning;
    private boolean awaitsMemory;

    LiveMessages(Router router, SubscribeResponses responses, Executor inOrder) {
        this.responses = responses;
        this.inOrder = inOrder;
        this.backlog = router.openBacklog(() -> inOrder.execute(this::discard));
    }

    /**
     * The receiver for one filter of the subscriber.
     *
     * @param earlier the filters whose receivers take a message that matches both
     * @param isFollowed whether a message reaches the subscriber from the log
     */
    LiveReceiver receiver(List<SubjectFilter> earlier, Predicate<LiveMessage> isFollowed) {
        return new LiveReceiver() {
            @Override
            public boolean receive(LiveMessage message, @Nullable Object sender) {
                if (ignores(message)) {
                    return false;
                }
                if (backlog.offer(
                        ownBytes(message), message.record(), message.record().sizeInBytes())) {
                    waiting.add(message);
                }
                if (isSendDue.compareAndSet(false, true)) {
                    inOrder.execute(LiveMessages.this::send);
                }
                return true;
            }

            @Override
            public boolean ignores(LiveMessage message) {
                return isFollowed.test(message) || anyTakes(earlier, message);
            }

            @Override
            public SubscriberBacklog backlog() {
                return backlog;
            }
        };
    }

    private static boolean anyTakes(List<SubjectFilter> filters, LiveMessage message) {
        for (SubjectFilter filter : filters) {
            if ((filter.isExact() || message.origin() != LiveMessage.Origin.LOG_BY_NAME)
                    && filter.matches(message.subject())) {
                return true;
            }
        }
        return false;
    }

    private static long ownBytes(LiveMessage message) {
        return OBJECT_BYTES + message.subject().toString().length();
    }

    private void release(LiveMessage message) {
        backlog.release(ownBytes(message), message.record(), message.record().sizeInBytes());
    }

    /** Sends messages from now on. */
    void start() {
        isRunning = true;
        send();
    }

    /** Sends one response, if the subscriber takes it. Otherwise further messages wake nobody until the next call. */
    void send() {
        if (!isRunning || awaitsMemory || !responses.isReady()) {
            return;
        }
        LiveMessage first = waiting.peek();
        if (first == null) {
            sendWithin(0);
            return;
        }
        long firstBytes = first.record().sizeInBytes();
        ReadAllowance memory = responses.context().allowance().forNextResponse();
        CompletableFuture<Long> granted = memory.read(
                SubscribeResponses.BYTES_MAX,
                ReadAllowance.WAIT_NANOS_UNLIMITED,
                responses.context().cancelled(),
                grant -> {
                    grant.need(firstBytes);
                    return CompletableFuture.completedFuture(grant.bytes());
                });
        awaitsMemory = true; // the wait fails only when the stream has ended
        granted.thenAccept(bytes -> inOrder.execute(() -> {
            awaitsMemory = false;
            try (memory) {
                memory.send(() -> sendWithin(bytes));
            }
        }));
    }

    private void sendWithin(long bytesMax) {
        isSendDue.set(false);
        long bytesLeft = bytesMax;
        boolean hasMessages = false;
        while (!responses.isFull()
                && !waiting.isEmpty()
                && waiting.element().record().sizeInBytes() <= bytesLeft) {
            LiveMessage message = waiting.remove();
            bytesLeft -= ownBytes(message) + message.record().sizeInBytes();
            release(message);
            hasMessages = true;
            responses.add(SubjectMessage.newBuilder()
                    .setRecord(RecordConversion.toApi(message.record(), message.subject(), message.replyTo())));
        }
        long dropped = backlog.takeDropped();
        if (hasMessages || dropped > 0) {
            responses.next().setDropped(dropped);
            responses.sendAsItIs();
        }
        if (!waiting.isEmpty() && isSendDue.compareAndSet(false, true)) {
            inOrder.execute(this::send);
        }
    }

    private void discard() {
        for (LiveMessage message = waiting.poll(); message != null; message = waiting.poll()) {
            backlog.countDropped(1);
            release(message);
        }
    }

    void stop() {
        isRunning = false;
        backlog.close();
        waiting.clear();
    }
}
