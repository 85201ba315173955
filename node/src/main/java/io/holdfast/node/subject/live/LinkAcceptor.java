package io.holdfast.node.subject.live;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.internal.v1.LinkBatch;
import io.holdfast.internal.v1.LinkRequest;
import io.holdfast.internal.v1.LinkResponse;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The stream that a node with a lower id has opened to this one. */
final class LinkAcceptor extends GrpcWire implements StreamObserver<LinkRequest> {
    private final ServerCallStreamObserver<LinkResponse> responses;
    private final Function<LinkRequest, @Nullable LivePeer> callers;
    private boolean isFirst = true;

    /** @param callers finds the node of a first request; null if this node does not know it, or is not the one that it calls */
    LinkAcceptor(
            ServerCallStreamObserver<LinkResponse> responses,
            Function<LinkRequest, @Nullable LivePeer> callers,
            Executor fallback,
            long messageBytesMax) {
        super(fallback, messageBytesMax);
        this.responses = responses;
        this.callers = callers;
        responses.setOnCancelHandler(this::ended); // without a handler, a write after the cancellation throws
    }

    @Override
    public void onNext(LinkRequest request) {
        if (!isFirst) {
            received(request.getBatch());
            return;
        }
        isFirst = false;
        LivePeer peer = callers.apply(request);
        if (peer == null) {
            close();
        } else {
            attach(peer);
        }
    }

    @Override
    public void onError(Throwable failure) {
        ended();
    }

    @Override
    public void onCompleted() {
        ended();
        close();
    }

    @Override
    void write(LinkBatch batch) {
        responses.onNext(LinkResponse.newBuilder().setBatch(batch).build());
    }

    @Override
    void abort() {
        responses.onError(Status.UNAVAILABLE.asRuntimeException());
    }
}
