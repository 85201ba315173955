package io.holdfast.node.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.WakeUps;
import io.holdfast.internal.v1.BundleRequest;
import io.holdfast.internal.v1.BundleResponse;
import io.holdfast.internal.v1.BundleServiceGrpc;
import io.holdfast.internal.v1.BundledAnswer;
import io.holdfast.internal.v1.BundledCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to one other node over a shared stream. A call fails as it would on its own: with the status that the node has sent, with that
 * of the stream, or with DEADLINE_EXCEEDED. Nothing is repeated; after the end of a stream, the next call opens a new one. Any thread.
 */
public final class BundledCalls {
    /** A call can fail this much after its deadline, so that many late calls need few timers. */
    private static final long SWEEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    private final Channel channel;
    private final Timer timer;
    private final AtomicLong ids = new AtomicLong();

    /** Guarded by this object, like the state of the streams. */
    private @Nullable Stream current;

    private record Call<R>(
            BundledCall.Builder message,
            int bytes,
            long deadlineNanos,
            Marshaller<R> responses,
            CompletableFuture<R> result) {
        void answered(BundledAnswer answer) {
            try {
                if (answer.hasFailure()) {
                    result.completeExceptionally(
                            StatusProto.toStatusRuntimeException(com.google.rpc.Status.parseFrom(answer.getFailure())));
                } else {
                    result.complete(parse(responses, answer.getResponse()));
                }
            } catch (InvalidProtocolBufferException e) {
                result.completeExceptionally(Status.INTERNAL.withCause(e).asRuntimeException());
            }
        }
    }

    public BundledCalls(Channel channel, Timer timer) {
        this.channel = channel;
        this.timer = timer;
    }

    /** Whether the request is small enough. If the other node refused a message for its size, all calls of the stream would fail. */
    public static boolean takes(MessageLite request) {
        return request.getSerializedSize() <= PeerStream.BATCH_BYTES_MAX;
    }

    /** Decodes the request or the response of a call. */
    @SuppressWarnings("unchecked") // the parser is that of the prototype
    public static <M> M parse(Marshaller<M> marshaller, ByteString bytes) throws InvalidProtocolBufferException {
        M prototype = Objects.requireNonNull(((PrototypeMarshaller<M>) marshaller).getMessagePrototype());
        return (M) ((MessageLite) prototype).getParserForType().parseFrom(bytes);
    }

    /**
     * Completes on the event loop of the connection, so what follows must not block.
     *
     * @param principal for whom the call is forwarded
     */
    public <Q extends MessageLite, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, String principal, long timeoutNanos) {
        long id = ids.incrementAndGet();
        BundledCall.Builder message = BundledCall.newBuilder()
                .setId(id)
                .setMethod(method.getFullMethodName())
                .setRequest(request.toByteString())
                .setPrincipal(principal);
        Call<R> call = new Call<>(
                message,
                request.getSerializedSize() + method.getFullMethodName().length() + principal.length(),
                timer.nanoTime() + timeoutNanos,
                method.getResponseMarshaller(),
                new CompletableFuture<>());
        Stream stream;
        boolean isNew;
        synchronized (this) {
            isNew = current == null;
            stream = current == null ? new Stream(new GrpcTransport<>(task -> timer.schedule(task, 0))) : current;
            stream.sweepBy(call.deadlineNanos); // first, because it throws while the node stops
            stream.open.put(id, call);
            current = stream;
        }
        if (isNew) {
            stream.transport.dial(
                    channel,
                    BundleServiceGrpc.getBundleMethod(),
                    new GrpcTransport.Handlers<>(stream::received, stream::closed, stream::flushSoon));
        }
        stream.sendAfterWork(call);
        return call.result;
    }

    private final class Stream extends PeerStream<Call<?>> {
        final Map<Long, Call<?>> open = new HashMap<>();
        final GrpcTransport<BundleRequest> transport;
        private @Nullable Long sweepNanos;

        Stream(GrpcTransport<BundleRequest> transport) {
            super(transport, transport, BATCH_BYTES_MAX, Call::bytes);
            this.transport = transport;
        }

        @Override
        protected boolean hasRoom() {
            return transport.isReady();
        }

        @Override
        protected void write(List<Call<?>> calls, long bytes) {
            if (calls.isEmpty()) {
                return;
            }
            BundleRequest.Builder bundle = BundleRequest.newBuilder();
            long now = timer.nanoTime();
            for (Call<?> call : calls) {
                bundle.addCalls(call.message.setTimeoutNs(call.deadlineNanos - now));
                call.message.clear(); // the call may wait long for its answer
            }
            transport.send(bundle.build());
        }

        void received(BundleResponse bundle) {
            WakeUps.together(() -> {
                for (BundledAnswer answer : bundle.getAnswersList()) {
                    Call<?> call;
                    synchronized (BundledCalls.this) {
                        call = open.remove(answer.getId());
                    }
                    if (call != null) {
                        call.answered(answer);
                    }
                }
            });
        }

        void closed(Throwable cause) {
            List<Call<?>> lost;
            synchronized (BundledCalls.this) {
                current = null;
                lost = List.copyOf(open.values());
                open.clear();
            }
            fail(lost, cause);
        }

        void sweepBy(long nanos) {
            if (sweepNanos == null || nanos - sweepNanos < -SWEEP_NANOS_MIN) {
                timer.schedule(() -> sweep(nanos), nanos - timer.nanoTime());
                sweepNanos = nanos;
            }
        }

        private void sweep(long plannedNanos) {
            List<Call<?>> late = new ArrayList<>();
            synchronized (BundledCalls.this) {
                if (sweepNanos == null || sweepNanos != plannedNanos) { // an earlier sweep has replaced this one
                    return;
                }
                sweepNanos = null;
                long now = timer.nanoTime();
                open.values().removeIf(call -> call.deadlineNanos - now <= 0 && late.add(call));
                open.values().stream()
                        .mapToLong(call -> call.deadlineNanos - now)
                        .min()
                        .ifPresent(left -> sweepBy(now + Math.max(left, SWEEP_NANOS_MIN)));
            }
            if (!late.isEmpty()) {
                fail(late, Status.DEADLINE_EXCEEDED.asRuntimeException());
            }
        }

        private void fail(List<Call<?>> calls, Throwable failure) {
            calls.forEach(call -> call.result.completeExceptionally(failure));
            removeUnsent(call -> call.result.isDone());
        }
    }
}
