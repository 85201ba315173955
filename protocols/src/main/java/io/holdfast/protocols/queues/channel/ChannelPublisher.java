package io.holdfast.protocols.queues.channel;

import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of one AMQP or STOMP channel. Its messages and commits take effect in the order of the calls. One thread at a time
 * calls.
 */
final class ChannelPublisher {
    /** While the node is too slow for a lease, so much can wait without a pause. Otherwise each renewal would pass one message. */
    private static final long UNPROVEN_BYTES_MAX = 256 << 10;

    private final BrokerContext parts;
    private final FutureSequencer sequencer;
    private final CopySender copySender;
    private final PublishValidator validator;
    private final AtomicLong unprovenBytes = new AtomicLong();

    /** @param isCounted whether the rate limits of the user have counted the messages already */
    ChannelPublisher(BrokerContext parts, Supplier<RequestContext> contexts, String namespace, boolean isCounted) {
        this.parts = parts;
        sequencer = new FutureSequencer(parts.node().executor());
        copySender = parts.newCopySender(contexts);
        validator = new PublishValidator(parts, contexts, namespace, copySender.topics, isCounted);
    }

    /** Fails only if the client is at fault. It can complete on a thread of Raft, so what follows must not block. */
    CompletableFuture<PublishOutcome> publish(BrokerMessage message, @Nullable String sendId) {
        CompletableFuture<PublishOutcome> outcome = new CompletableFuture<>();
        CompletableFuture<Void> proof = parts.router().recentMetadata().prove();
        FutureSequencer.Step step = () -> copySender.send(() -> validator.admit(message, proof), sendId, outcome, true);
        boolean sharesProof = unprovenBytes.get() > 0
                || (!proof.isDone() && parts.router().recentMetadata().isTooSlow());
        sequencer.add(sharesProof ? counted(step, MessageSizes.bytes(message)) : step);
        return outcome.exceptionally(failure -> {
            if (Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_UNAVAILABLE) {
                return PublishOutcome.FAILED;
            }
            throw Errors.refusal(failure);
        });
    }

    private FutureSequencer.Step counted(FutureSequencer.Step step, long bytes) {
        unprovenBytes.addAndGet(bytes);
        return () -> step.run().whenComplete((ok, failure) -> unprovenBytes.addAndGet(-bytes));
    }

    /** See {@link ChannelCommit#run}. */
    CompletableFuture<List<PublishOutcome>> commit(List<BrokerMessage> messages, List<HeldMessage> accepted) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        ChannelCommit commit = new ChannelCommit(parts, copySender, accepted);
        CompletableFuture<Void> proof = parts.router().recentMetadata().prove();
        CompletableFuture<Void> admitted = turn;
        for (BrokerMessage message : messages) {
            admitted =
                    admitted.thenCompose(ok -> validator.admit(message, proof).thenAccept(commit::add));
        }
        CompletableFuture<List<PublishOutcome>> committed =
                admitted.thenCompose(ok -> copySender.arrived()).thenCompose(ok -> commit.run());
        sequencer.add(() -> {
            turn.complete(null);
            return committed;
        });
        return committed;
    }

    /** Later messages wait for it. */
    void await(CompletableFuture<?> condition) {
        sequencer.add(() -> condition);
    }

    /** See {@link BrokerChannel#pause}. */
    @Nullable
    CompletableFuture<Void> pause() {
        long bytes = unprovenBytes.get();
        return bytes > 0 && bytes < UNPROVEN_BYTES_MAX ? copySender.pause() : copySender.pause(sequencer);
    }

    /** Completes when the messages so far have their results. It never fails. */
    CompletableFuture<Void> stored() {
        CompletableFuture<Void> behind = sequencer.whenEmpty();
        return behind == null ? copySender.arrived() : behind.thenCompose(ok -> copySender.arrived());
    }
}
