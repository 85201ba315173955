package io.holdfast.node.subject.live;

import io.grpc.stub.StreamObserver;
import io.holdfast.internal.v1.LinkBatch;
import io.holdfast.internal.v1.LinkRequest;
import io.holdfast.internal.v1.LinkResponse;
import io.holdfast.node.peer.GrpcTransport.Handlers;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The stream that a node with a lower id has opened to this one. */
final class LinkAcceptor extends LinkTransport<LinkResponse> {
    private final Function<LinkRequest, @Nullable LivePeer> callers;
    private boolean isFirst = true;

    /** @param callers finds the node of a first request; null if this node does not know it, or is not the one that it calls */
    LinkAcceptor(Function<LinkRequest, @Nullable LivePeer> callers, Executor fallback, long messageBytesMax) {
        super(fallback, messageBytesMax);
        this.callers = callers;
    }

    StreamObserver<LinkRequest> accept(StreamObserver<LinkResponse> responses) {
        return transport.accept(responses, new Handlers<>(this::onNext, cause -> ended()));
    }

    private void onNext(LinkRequest request) {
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
    public void send(LinkBatch batch) {
        transport.send(LinkResponse.newBuilder().setBatch(batch).build());
    }
}
