package io.holdfast.protocols.rabbitmq.channel;

import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.Message;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The publishing half of a channel. Its messages and commits take effect in the order of the calls. One thread at a time calls. */
final class Publisher {
    private final BrokerParts parts;
    private final Line line;
    private final Courier courier;
    private final Admission admission;

    /** @param isCounted whether the rate limits of the user have counted the messages already */
    Publisher(BrokerParts parts, Supplier<RequestContext> contexts, String namespace, boolean isCounted) {
        this.parts = parts;
        line = new Line(parts.node().executor());
        courier = parts.newCourier(contexts);
        admission = new Admission(parts, contexts, namespace, courier.topics, isCounted);
    }

    /** Fails only if the client is at fault. */
    CompletableFuture<Fate> publish(Message message) {
        CompletableFuture<Fate> fate = new CompletableFuture<>();
        CompletableFuture<Void> proof = parts.router().recentMetadata().prove();
        line.add(() -> courier.send(() -> admission.admit(message, proof), fate));
        return fate.exceptionally(failure -> {
            if (Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_UNAVAILABLE) {
                return Fate.FAILED;
            }
            throw Errors.refusal(failure);
        });
    }

    /** See {@link Commit#run}. */
    CompletableFuture<List<Fate>> commit(List<Message> messages, List<HeldMessage> accepted) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        Commit commit = new Commit(parts, courier, accepted);
        CompletableFuture<Void> proof = parts.router().recentMetadata().prove();
        CompletableFuture<Void> admitted = turn;
        for (Message message : messages) {
            admitted =
                    admitted.thenCompose(ok -> admission.admit(message, proof).thenAccept(commit::add));
        }
        CompletableFuture<List<Fate>> committed =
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
