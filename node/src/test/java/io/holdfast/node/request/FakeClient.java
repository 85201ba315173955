package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** The client's side of a stream. It records what an operation sends. */
public final class FakeClient<R> implements ResponseStream<R> {
    public final List<R> received = new CopyOnWriteArrayList<>();
    /** "completed", or the reason of a refusal. */
    public final List<String> ended = new CopyOnWriteArrayList<>();

    public volatile boolean ready = true;
    public volatile boolean cancelled;
    public volatile Runnable onReady = () -> {};
    public volatile Runnable onCancel = () -> {};
    /** Number of requests that the operation has asked for. */
    public int requested;

    public int readyBytes;

    private volatile Refusal failure;

    public Refusal refusal() {
        return Objects.requireNonNull(failure, "the stream goes on");
    }

    @Override
    public void send(R response) {
        received.add(response);
    }

    @Override
    public void fail(Refusal cause) {
        failure = cause;
        ended.add(cause.reason().name());
    }

    @Override
    public void end() {
        ended.add("completed");
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void bufferUpTo(int bytes) {
        readyBytes = bytes;
    }

    @Override
    public void onReady(Runnable handler) {
        onReady = handler;
    }

    @Override
    public void onCancel(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void request(int count) {
        requested += count;
    }

    @Override
    public void requestManually() {}
}
