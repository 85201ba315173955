package io.holdfast.node.request;

import io.grpc.stub.ServerCallStreamObserver;
import io.holdfast.consensus.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** The client's side of a stream. It records what an operation sends. */
public final class FakeClient<R> extends ServerCallStreamObserver<R> {
    public final List<R> received = new CopyOnWriteArrayList<>();
    /** "completed", or a failure. */
    public final List<String> ended = new CopyOnWriteArrayList<>();

    public volatile boolean ready = true;
    public volatile boolean cancelled;
    public volatile Runnable onReady = () -> {};
    public volatile Runnable onCancel = () -> {};
    /** Number of requests that the operation has asked for. */
    public int requested;

    public int readyBytes;

    private volatile Throwable failure;

    public Refusal refusal() {
        return Errors.refusal(Objects.requireNonNull(failure, "the stream goes on"));
    }

    @Override
    public void onNext(R response) {
        received.add(response);
    }

    @Override
    public void onError(Throwable cause) {
        failure = cause;
        ended.add(cause.toString());
    }

    @Override
    public void onCompleted() {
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
    public void setOnReadyThreshold(int bytes) {
        readyBytes = bytes;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        onReady = handler;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void request(int count) {
        requested += count;
    }

    @Override
    public void disableAutoRequest() {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}
}
