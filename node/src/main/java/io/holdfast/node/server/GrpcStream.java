package io.holdfast.node.server;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.request.StreamOperation;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Connects a streaming call of gRPC to its operation. */
final class GrpcStream<R> implements ResponseStream<R> {
    private final ServerCallStreamObserver<R> call;
    private final Function<Throwable, StatusRuntimeException> errors;

    private GrpcStream(ServerCallStreamObserver<R> call, Function<Throwable, StatusRuntimeException> errors) {
        this.call = call;
        this.errors = errors;
    }

    static <Q, R> StreamObserver<Q> open(
            StreamOperation<Q, R> operation,
            RequestContext context,
            StreamObserver<R> call,
            Function<Throwable, StatusRuntimeException> errors) {
        RequestStream<Q> requests =
                operation.open(context, new GrpcStream<>((ServerCallStreamObserver<R>) call, errors));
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
    public void receiveOnEventLoopWhile(BooleanSupplier condition) {
        StreamThreads threads = StreamThreads.ofCurrentCall();
        if (threads != null) {
            threads.useEventLoopWhile(condition);
        }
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
        call.onError(errors.apply(refusal));
    }
}
