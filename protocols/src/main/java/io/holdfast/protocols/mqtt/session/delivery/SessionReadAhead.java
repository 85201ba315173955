package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.subject.live.LiveMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The pages of messages that one MQTT session has read and not sent. Messages without memory are dropped as soon as they are read, and read
 * again later. Only on the thread of the session.
 */
final class SessionReadAhead {
    private final ReadAheadMemory node;
    private final ConsumerConnection connection;
    private final Executor thread;
    private final Set<PageMemory> open = ConcurrentHashMap.newKeySet(1);
    private final List<PageMemory> polled = new ArrayList<>(0);
    private boolean isClosed;

    /** The caller closes the memory, or passes it to {@link #polled}. */
    record Page<P>(P content, PageMemory memory) {}

    SessionReadAhead(ReadAheadMemory node, ConsumerConnection connection, Executor thread) {
        this.node = node;
        this.connection = connection;
        this.thread = thread;
    }

    Executor thread() {
        return thread;
    }

    LogPage.Limit limit() {
        return node.limit();
    }

    /**
     * Reads until there is memory for the first message. Completes on any thread.
     *
     * @param shortened replaces the first messages of a result, and leaves the others to the next read
     */
    <P> CompletableFuture<Page<P>> read(
            Supplier<CompletableFuture<P>> read,
            Function<P, List<LiveMessage>> messages,
            BiFunction<P, List<LiveMessage>, P> shortened) {
        PageMemory memory = new PageMemory(node, connection, open);
        return untilHeld(
                        memory,
                        () -> read.get().thenApply(result -> {
                            List<LiveMessage> all = messages.apply(result);
                            List<LiveMessage> held = memory.hold(all);
                            return held.isEmpty() && !all.isEmpty()
                                    ? Optional.<P>empty()
                                    : Optional.of(shortened.apply(result, held));
                        }))
                .whenComplete((page, failure) -> {
                    if (failure != null) {
                        memory.close();
                    }
                });
    }

    private <P> CompletableFuture<Page<P>> untilHeld(
            PageMemory memory, Supplier<CompletableFuture<Optional<P>>> attempt) {
        if (isClosed) {
            return CompletableFuture.failedFuture(PageMemory.closed());
        }
        return attempt.get()
                .thenCompose(held -> held.isPresent()
                        ? CompletableFuture.completedFuture(new Page<>(held.get(), memory))
                        : memory.whenGranted()
                                .handleAsync((ok, cancelled) -> untilHeld(memory, attempt), thread)
                                .thenCompose(again -> again));
    }

    /** The {@link QosSender} has got all messages of the page that it will get. */
    void polled(PageMemory page) {
        polled.add(page);
    }

    /** The {@link QosSender} has given the connection all that it has got. */
    void sent() {
        polled.forEach(PageMemory::closeWhenWritten);
        polled.clear();
    }

    void close() {
        isClosed = true;
        open.forEach(PageMemory::close);
    }
}
