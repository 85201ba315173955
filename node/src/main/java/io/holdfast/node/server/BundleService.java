package io.holdfast.node.server;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.WakeUps;
import io.holdfast.internal.v1.BundleRequest;
import io.holdfast.internal.v1.BundleResponse;
import io.holdfast.internal.v1.BundleServiceGrpc;
import io.holdfast.internal.v1.BundledAnswer;
import io.holdfast.internal.v1.BundledCall;
import io.holdfast.node.peer.Bundles;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls that other nodes forward in bundles, as the node port would run each of them. It trusts the principals that they name. gRPC
 * calls it on the event loops, and the executor runs the operations.
 */
final class BundleService implements BindableService {
    private final Executor executor;
    private final Map<String, Method<?, ?>> methods = new ConcurrentHashMap<>();
    private final Set<Stream> streams = ConcurrentHashMap.newKeySet();

    private record Method<Q, R>(ApiService.Unary<Q, R> unary, Function<Message, @Nullable String> check) {
        CompletableFuture<R> run(RequestContext context, BundledCall call) throws InvalidProtocolBufferException {
            Q request = Bundles.parse(unary.method().getRequestMarshaller(), call.getRequest());
            String wrong = check.apply((Message) request);
            if (wrong != null) {
                throw Refusal.invalid(wrong);
            }
            return unary.operation().run(context, request);
        }
    }

    BundleService(Executor executor) {
        this.executor = executor;
    }

    /** @param check returns what is wrong with a request; null if it is valid */
    void add(ApiService service, Function<Message, @Nullable String> check) {
        service.unary().forEach(one -> methods.put(one.method().getFullMethodName(), new Method<>(one, check)));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(BundleServiceGrpc.getServiceDescriptor())
                .addMethod(BundleServiceGrpc.getBundleMethod(), (call, headers) -> {
                    Stream stream = new Stream(call);
                    call.sendHeaders(new Metadata());
                    call.request(Integer.MAX_VALUE);
                    streams.add(stream);
                    return stream;
                })
                .build();
    }

    /** Ends each stream as soon as its calls are answered. Otherwise the port would wait for it. */
    void drain() {
        streams.forEach(Stream::drain);
    }

    private final class Stream extends ServerCall.Listener<BundleRequest> implements Bundles.Sink<BundledAnswer> {
        private final ServerCall<BundleRequest, BundleResponse> stream;
        private final String from;
        private final Bundles<BundledAnswer> answers = new Bundles<>(this, executor);
        private final CompletableFuture<Void> cancelled = new CompletableFuture<>();

        // Guarded by this object, as are the calls of gRPC.
        private int unanswered;
        private boolean isDraining;
        private boolean hasEnded;

        Stream(ServerCall<BundleRequest, BundleResponse> stream) {
            this.stream = stream;
            from = GrpcCalls.addressOf(stream);
        }

        @Override
        public void onMessage(BundleRequest bundle) {
            synchronized (this) {
                if (hasEnded) {
                    return;
                }
                unanswered += bundle.getCallsCount();
            }
            long arrivedNanos = System.nanoTime();
            executor.execute(() ->
                    WakeUps.together(() -> bundle.getCallsList().forEach(call -> run(call, arrivedNanos))));
        }

        private void run(BundledCall call, long arrivedNanos) {
            Method<?, ?> method = methods.get(call.getMethod());
            boolean isRead = method != null && method.unary.method().isSafe();
            BundledAnswer.Builder answer = BundledAnswer.newBuilder().setId(call.getId());
            response(method, call, arrivedNanos).whenComplete((response, failure) -> {
                if (failure == null) {
                    answer.setResponse(((Message) response).toByteString());
                } else {
                    StatusRuntimeException status = isRead ? Errors.readStatus(failure) : Errors.status(failure);
                    answer.setFailure(Objects.requireNonNull(StatusProto.fromThrowable(status))
                            .toByteString());
                }
                answers.add(answer.build());
            });
        }

        private CompletableFuture<?> response(@Nullable Method<?, ?> method, BundledCall call, long arrivedNanos) {
            if (method == null) {
                return CompletableFuture.failedFuture(Refusal.of(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again in a moment: the node is starting, or has no method " + call.getMethod()));
            }
            try {
                Caller caller = Caller.proven(Principal.parse(call.getPrincipal()));
                long deadlineNanos = arrivedNanos + call.getTimeoutNs();
                return method.run(new RequestContext(caller, from, deadlineNanos, true, false, cancelled), call);
            } catch (InvalidProtocolBufferException | RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public int bytesOf(BundledAnswer answer) {
            return answer.getSerializedSize();
        }

        @Override
        public boolean isReady() {
            return stream.isReady();
        }

        @Override
        public void onReady() {
            answers.resume();
        }

        @Override
        public synchronized void send(List<BundledAnswer> some) {
            if (!hasEnded) {
                stream.sendMessage(
                        BundleResponse.newBuilder().addAllAnswers(some).build());
                unanswered -= some.size();
                endIfDrained();
            }
        }

        @Override
        public void onHalfClose() {
            drain();
        }

        synchronized void drain() {
            isDraining = true;
            endIfDrained();
        }

        private void endIfDrained() {
            if (isDraining && unanswered == 0 && !hasEnded) {
                hasEnded = true;
                streams.remove(this);
                stream.close(Status.OK, new Metadata());
            }
        }

        @Override
        public void onCancel() {
            synchronized (this) {
                hasEnded = true;
            }
            streams.remove(this);
            cancelled.complete(null);
        }
    }
}
