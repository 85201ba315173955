package io.holdfast.node.server;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.request.StreamOperation;

/** Connects a streaming call of gRPC to its operation. */
final class GrpcStream<R> implements ResponseStream<R> {
    private final ServerCallStreamObserver<R> call;

    private GrpcStream(ServerCallStreamObserver<R> call) {
        this.call = call;
    }

    static <Q, R> StreamObserver<Q> open(
            StreamOperation<Q, R> operation, RequestContext context, StreamObserver<R> call) {
        RequestStream<Q> requests = operation.open(context, new GrpcStream<>((ServerCallStreamObserver<R>) call));
        return new StreamObserver<>() {
            @Override
            public void onNext(Q request) {
                requests.receive(request);
            }

            @Override
            public void onError(Throwable cancellation) {
                // gRPC has run the cancel handler, which is how the operation learns of it.
            }

            @Override
            public void onCompleted() {
                requests.halfClose();
            }
        };
    }

    @Override
    public void send(R response) {
        call.onNext(response);
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    @Override
    public void onReady(Runnable handler) {
        call.setOnReadyHandler(handler);
    }

    @Override
    public void bufferUpTo(int bytes) {
        call.setOnReadyThreshold(bytes);
    }

    @Override
    public void requestManually() {
        call.disableAutoRequest();
    }

    @Override
    public void request(int count) {
        call.request(count);
    }

    @Override
    public boolean isCancelled() {
        return call.isCancelled();
    }

    @Override
    public void onCancel(Runnable handler) {
        call.setOnCancelHandler(handler);
    }

    @Override
    public void end() {
        call.onCompleted();
    }

    @Override
    public void fail(Refusal refusal) {
        call.onError(Errors.status(refusal));
    }
}
