package io.holdfast.node.security;

import io.grpc.stub.ServerCallStreamObserver;

/** Forwards all calls to the client of a stream. Subclasses override what they change. */
abstract class ForwardingResponses<R> extends ServerCallStreamObserver<R> {
    final ServerCallStreamObserver<R> client;

    ForwardingResponses(ServerCallStreamObserver<R> client) {
        this.client = client;
    }

    @Override
    public void onNext(R response) {
        client.onNext(response);
    }

    @Override
    public void onError(Throwable failure) {
        client.onError(failure);
    }

    @Override
    public void onCompleted() {
        client.onCompleted();
    }

    @Override
    public boolean isCancelled() {
        return client.isCancelled();
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        client.setOnCancelHandler(handler);
    }

    @Override
    public boolean isReady() {
        return client.isReady();
    }

    @Override
    public void setOnReadyThreshold(int bytes) {
        client.setOnReadyThreshold(bytes);
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        client.setOnReadyHandler(handler);
    }

    @Override
    public void request(int count) {
        client.request(count);
    }

    @Override
    public void disableAutoRequest() {
        client.disableAutoRequest();
    }

    @Override
    @SuppressWarnings("deprecation") // gRPC's, which has it abstract
    public void disableAutoInboundFlowControl() {
        client.disableAutoInboundFlowControl();
    }

    @Override
    public void setCompression(String compression) {
        client.setCompression(compression);
    }

    @Override
    public void setMessageCompression(boolean enable) {
        client.setMessageCompression(enable);
    }
}
