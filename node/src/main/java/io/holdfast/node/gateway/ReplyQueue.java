package io.holdfast.node.gateway;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the commands of one {@link CommandConnection} in their order, each when its work is done. On the event loop. */
public final class ReplyQueue {
    private final Executor loop;
    private final Consumer<CompletableFuture<?>> pauseUntil;
    private final int pauseWeight;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private int waitingWeight;
    private @Nullable CompletableFuture<Void> room;

    /** The event loop will look at the first reply again. */
    private boolean isWatching;

    private record Waiting(CompletableFuture<?> work, int weight, Runnable reply) {}

    /** @param pauseWeight when the waiting replies weigh so much, the connection reads no further command until half of that is left */
    public ReplyQueue(Executor loop, Consumer<CompletableFuture<?>> pauseUntil, int pauseWeight) {
        this.loop = loop;
        this.pauseUntil = pauseUntil;
        this.pauseWeight = pauseWeight;
    }

    /** Runs the reply after all earlier ones, when the work has succeeded or failed. */
    public void add(CompletableFuture<?> work, int weight, Runnable reply) {
        waiting.add(new Waiting(work, weight, reply));
        waitingWeight += weight;
        if (!isWatching) {
            sendFinished();
        } else if (waitingWeight >= pauseWeight && room == null) {
            room = new CompletableFuture<>();
            pauseUntil.accept(room);
        }
    }

    /** Only the first reply is awaited, so a burst of results costs one task. */
    private void sendFinished() {
        isWatching = true; // a reply can add another one
        while (!waiting.isEmpty() && waiting.element().work.isDone()) {
            Waiting next = waiting.remove();
            waitingWeight -= next.weight;
            next.reply.run();
        }
        if (room != null && waitingWeight <= pauseWeight / 2) {
            room.complete(null);
            room = null;
        }
        isWatching = !waiting.isEmpty();
        if (isWatching) {
            waiting.element().work.whenComplete((result, failure) -> loop.execute(this::sendFinished));
        }
    }

    public void discard() {
        waiting.clear();
        waitingWeight = 0;
    }
}
