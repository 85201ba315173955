package io.holdfast.node.server;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.response.ResponseSlot;
import org.jspecify.annotations.Nullable;

/** A client's call whose responses count in the node's memory until they have left. Used by one thread at a time, as each call. */
final class CountedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final ResponseSlot slot;
    private final StreamSink sink = StreamSinks.ofCurrentCall();

    /** gRPC writes the only response of a call when the call is closed. */
    private int onlyResponseBytes;

    private boolean isRefused;

    private CountedCall(ServerCall<Q, R> call, ResponseSlot slot) {
        super(call);
        this.slot = slot;
        if (!hasOneResponse() || onlyReads()) {
            sink.allowRepetition();
        }
    }

    /** Starts a call. That of another node is not counted. */
    static <Q, R> ServerCall.Listener<Q> start(
            ServerCallHandler<Q, R> handler, ServerCall<Q, R> call, Metadata headers, RequestContext context) {
        if (!(context.allowance() instanceof ResponseSlot slot)) {
            return handler.startCall(call, headers);
        }
        Context.current().addListener(ended -> slot.close(), Runnable::run);
        return handler.startCall(new CountedCall<>(call, slot), headers);
    }

    /** Pub/Sub does not mark its lists as safe. */
    private boolean onlyReads() {
        return getMethodDescriptor().isSafe()
                || getMethodDescriptor().getFullMethodName().contains("/List");
    }

    private boolean hasOneResponse() {
        return getMethodDescriptor().getType().serverSendsOneMessage();
    }

    @Override
    public void sendMessage(R response) {
        int bytes = response instanceof MessageLite message ? message.getSerializedSize() : 0;
        if (!hasOneResponse()) {
            super.sendMessage(response);
            hold(slot.take(bytes));
        } else if (onlyReads() && !slot.tryFit(bytes)) {
            isRefused = true;
        } else {
            super.sendMessage(response);
            onlyResponseBytes = bytes;
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        Reservation memory = slot.take(onlyResponseBytes);
        slot.close();
        try {
            if (isRefused) {
                GrpcCalls.refuse(delegate(), ResponseSlot.shortage());
            } else {
                super.close(status, trailers);
            }
        } finally {
            hold(memory);
        }
    }

    private void hold(@Nullable Reservation memory) {
        if (memory != null) {
            sink.hold(memory);
        }
    }
}
