package io.holdfast.protocols.pulsar;

import com.google.common.base.Preconditions;
import io.holdfast.consensus.FutureFailures;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.pulsar.common.api.proto.BaseCommand;

/** The handlers of one connection. They run on its event loop, in the order of the commands, after the login. */
final class CommandTable {
    private final Map<BaseCommand.Type, Consumer<PulsarFrame>> handlers = new EnumMap<>(BaseCommand.Type.class);
    private final PulsarSession session;

    CommandTable(PulsarSession session) {
        this.session = session;
    }

    /** For a command without an answer, or whose handler sends it. An exception ends the connection. */
    void add(BaseCommand.Type type, Consumer<PulsarFrame> handler) {
        Preconditions.checkState(handlers.put(type, handler) == null, "%s has two handlers", type);
    }

    /** The handler returns the answer, on any thread. If it throws or fails, the client gets ERROR. */
    <Q> void addRequest(
            BaseCommand.Type type,
            Function<BaseCommand, Q> field,
            ToLongFunction<Q> requestId,
            Function<Q, CompletableFuture<BaseCommand>> handler) {
        addRequest(type, field, requestId, handler, PulsarError::toCommand);
    }

    /** @param refusal makes the answer from an error and the id of the request */
    <Q> void addRequest(
            BaseCommand.Type type,
            Function<BaseCommand, Q> field,
            ToLongFunction<Q> requestId,
            Function<Q, CompletableFuture<BaseCommand>> handler,
            BiFunction<PulsarError, Long, BaseCommand> refusal) {
        add(type, frame -> {
            Q request = field.apply(frame.command());
            long id = requestId.applyAsLong(request);
            CompletableFuture<Void> answered = FutureFailures.caught(() -> handler.apply(request))
                    .exceptionally(failure -> refusal.apply(PulsarError.of(failure), id))
                    .thenAccept(session::send);
            session.connection().holdUntil(answered, frame.payload().capacity());
        });
    }

    void handle(PulsarFrame frame) {
        Consumer<PulsarFrame> handler = handlers.get(frame.command().getType());
        if (handler == null) {
            throw PulsarError.unsupported("the command " + frame.command().getType());
        }
        handler.accept(frame);
    }
}
