package io.holdfast.protocols.rabbitmq.channel;

import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The publishing half of a channel. Its messages and commits take effect in the order of the calls. One thread at a time calls. */
final class ChannelPublisher {
    private final BrokerContext parts;
    private final FutureSequencer line;
    private final CopySender courier;
    private final PublishValidator admission;

    /** @param isCounted whether the rate limits of the user have counted the messages already */
    ChannelPublisher(BrokerContext parts, Supplier<RequestContext> contexts, String namespace, boolean isCounted) {
        this.parts = parts;
        line = new FutureSequencer(parts.node().executor());
        courier = parts.newCourier(contexts);
        admission = new PublishValidator(parts, contexts, namespace, courier.topics, isCounted);
    }

    /** Fails only if the client is at fault. */
    CompletableFuture<PublishOutcome> publish(BrokerMessage message) {
        CompletableFuture<PublishOutcome> fate = new CompletableFuture<>();
        CompletableFuture<Void> proof = parts.router().recentMetadata().prove();
        line.add(() -> courier.send(() -> admission.admit(message, proof), fate));
        return fate.exceptionally(failure -> {
            if (Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_UNAVAILABLE) {
                return PublishOutcome.FAILED;
            }
            throw Errors.refusal(failure);
        });
    }

    /** See {@link ChannelCommit#run}. */
    CompletableFuture<List<PublishOutcome>> commit(List<BrokerMessage> messages, List<HeldMessage> accepted) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        ChannelCommit commit = new ChannelCommit(parts, courier, accepted);
        CompletableFuture<Void> proof = parts.router().recentMetadata().prove();
        CompletableFuture<Void> admitted = turn;
        for (BrokerMessage message : messages) {
            admitted =
                    admitted.thenCompose(ok -> admission.admit(message, proof).thenAccept(commit::add));
        }
        CompletableFuture<List<PublishOutcome>> committed =
                admitted.thenCompose(ok -> courier.arrived()).thenCompose(ok -> commit.run());
        line.add(() -> {
            turn.complete(null);
            return committed;
        });
        return committed;
    }

    /** Later messages wait for it. */
    void await(CompletableFuture<?> condition) {
        line.add(() -> condition);
    }

    /** See {@link BrokerChannel#pause}. */
    @Nullable
    CompletableFuture<Void> pause() {
        return courier.pause(line);
    }

    /** Completes when the messages so far have their results. It never fails. */
    CompletableFuture<Void> stored() {
        CompletableFuture<Void> behind = line.whenEmpty();
        return behind == null ? courier.arrived() : behind.thenCompose(ok -> courier.arrived());
    }
}
