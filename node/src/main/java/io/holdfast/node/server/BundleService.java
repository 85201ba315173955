package io.holdfast.node.server;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.WakeUps;
import io.holdfast.internal.v1.BundleRequest;
import io.holdfast.internal.v1.BundleResponse;
import io.holdfast.internal.v1.BundleServiceGrpc;
import io.holdfast.internal.v1.BundledAnswer;
import io.holdfast.internal.v1.BundledCall;
import io.holdfast.node.peer.BundledCalls;
import io.holdfast.node.peer.GrpcTransport;
import io.holdfast.node.peer.GrpcTransport.Handlers;
import io.holdfast.node.peer.PeerStream;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls that other nodes forward in bundles, as the node port would run each of them. It trusts the principals that they name. gRPC
 * calls it on the event loops, and the executor runs the operations that could block.
 */
final class BundleService implements BindableService {
    private static final int QUICK_BYTES_MAX = 32 << 10;

    private final Executor executor;
    private final Map<String, Method<?, ?>> methods = new ConcurrentHashMap<>();
    private final Set<Stream> streams = ConcurrentHashMap.newKeySet();

    private interface Work {
        CompletableFuture<?> run(RequestContext context) throws InvalidProtocolBufferException;
    }

    /** @param isQuick whether its work cannot block */
    private record Prepared(BundledCall call, boolean isRead, boolean isQuick, Work work) {}

    private record Method<Q, R>(ApiService.Unary<Q, R> unary, Function<Message, @Nullable String> check) {
        /** Decodes only a small request that may be quick. The pool decodes the others, and refuses the invalid ones. */
        Prepared prepare(BundledCall call) {
            boolean isRead = unary.method().isSafe();
            Predicate<Q> isQuick = unary.isQuick();
            if (isQuick != null && call.getRequest().size() <= QUICK_BYTES_MAX) {
                try {
                    Q request = parse(call);
                    return new Prepared(call, isRead, isQuick.test(request), context -> run(context, request));
                } catch (InvalidProtocolBufferException | RuntimeException invalid) {
                    // The operation finds the fault again, and answers with it.
                }
            }
            return new Prepared(call, isRead, false, context -> run(context, parse(call)));
        }

        private Q parse(BundledCall call) throws InvalidProtocolBufferException {
            return BundledCalls.parse(unary.method().getRequestMarshaller(), call.getRequest());
        }

        private CompletableFuture<R> run(RequestContext context, Q request) {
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
                .addMethod(BundleServiceGrpc.getBundleMethod(), this::accept)
                .build();
    }

    private ServerCall.Listener<BundleRequest> accept(
            ServerCall<BundleRequest, BundleResponse> call, Metadata headers) {
        Stream stream = new Stream(new GrpcTransport<>(executor), GrpcCalls.addressOf(call));
        return ServerCalls.asyncBidiStreamingCall(stream::start).startCall(call, headers);
    }

    /** Ends each stream as soon as its calls are answered. Otherwise the port would wait for it. */
    void drain() {
        streams.forEach(Stream::drain);
    }

    private final class Stream extends PeerStream<BundledAnswer> {
        private final GrpcTransport<BundleResponse> transport;
        private final String from;
        private final CompletableFuture<Void> cancelled = new CompletableFuture<>();

        // Guarded by this object.
        private int unanswered;
        private boolean isDraining;

        Stream(GrpcTransport<BundleResponse> transport, String from) {
            super(transport, transport, BATCH_BYTES_MAX, BundledAnswer::getSerializedSize);
            this.transport = transport;
            this.from = from;
        }

        StreamObserver<BundleRequest> start(StreamObserver<BundleResponse> responses) {
            StreamObserver<BundleRequest> requests =
                    transport.accept(responses, new Handlers<>(this::received, this::cancel, this::flushSoon));
            streams.add(this);
            return requests;
        }

        void received(BundleRequest bundle) {
            synchronized (this) {
                if (hasEnded()) {
                    return;
                }
                unanswered += bundle.getCallsCount();
            }
            long arrivedNanos = System.nanoTime();
            List<Prepared> calls =
                    bundle.getCallsList().stream().map(this::prepare).toList();
            Runnable all = () -> WakeUps.together(() -> calls.forEach(call -> run(call, arrivedNanos)));
            if (calls.stream().allMatch(Prepared::isQuick)) {
                all.run();
            } else {
                executor.execute(all);
            }
        }

        private Prepared prepare(BundledCall call) {
            Method<?, ?> method = methods.get(call.getMethod());
            return method == null ? new Prepared(call, false, false, context -> unknown(call)) : method.prepare(call);
        }

        private void run(Prepared prepared, long arrivedNanos) {
            BundledCall call = prepared.call;
            BundledAnswer.Builder answer = BundledAnswer.newBuilder().setId(call.getId());
            response(prepared.work, call, arrivedNanos).whenComplete((response, failure) -> {
                if (failure == null) {
                    answer.setResponse(((Message) response).toByteString());
                } else {
                    StatusRuntimeException status =
                            prepared.isRead ? Errors.readStatus(failure) : Errors.status(failure);
                    answer.setFailure(Objects.requireNonNull(StatusProto.fromThrowable(status))
                            .toByteString());
                }
                sendAfterWork(answer.build());
            });
        }

        private static CompletableFuture<?> unknown(BundledCall call) {
            return CompletableFuture.failedFuture(Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again in a moment: the node is starting, or has no method " + call.getMethod()));
        }

        private CompletableFuture<?> response(Work work, BundledCall call, long arrivedNanos) {
            try {
                Caller caller = Caller.proven(Principal.parse(call.getPrincipal()));
                long deadlineNanos = arrivedNanos + call.getTimeoutNs();
                return work.run(new RequestContext(caller, from, deadlineNanos, true, false, cancelled));
            } catch (InvalidProtocolBufferException | RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        protected boolean hasRoom() {
            return transport.isReady();
        }

        @Override
        protected synchronized void write(List<BundledAnswer> some, long bytes) {
            if (!some.isEmpty()) {
                transport.send(BundleResponse.newBuilder().addAllAnswers(some).build());
                unanswered -= some.size();
                endIfDrained();
            }
        }

        synchronized void drain() {
            isDraining = true;
            endIfDrained();
        }

        private void endIfDrained() {
            if (isDraining && unanswered == 0) {
                end();
            }
        }

        private void cancel(Throwable cause) {
            end();
            cancelled.complete(null);
        }

        @Override
        protected void ended() {
            streams.remove(this);
        }
    }
}
