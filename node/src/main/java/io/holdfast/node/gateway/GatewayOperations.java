package io.holdfast.node.gateway;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.ApiRegistry;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.StreamOperation;
import io.holdfast.node.security.AccessGuard;
import io.holdfast.node.server.FieldCheck;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The operations of the API for gateways. They are checked and limited as for gRPC, because the services come through the same guard.
 * Thread-safe.
 */
public final class GatewayOperations {
    private final Map<String, Object> operations = new ConcurrentHashMap<>();
    private final List<ApiService.Unary<?, ?>> unary = new CopyOnWriteArrayList<>();
    private final FieldCheck fields = new FieldCheck();
    private final AccessGuard guard;

    /** @param guard through which the services come */
    public GatewayOperations(AccessGuard guard) {
        this.guard = guard;
    }

    /** The same registry; remembers the services for clients that are added to it. */
    public ApiRegistry remembering(ApiRegistry registry) {
        return new ApiRegistry() {
            @Override
            public void add(ApiService service) {
                unary.addAll(service.unary());
                service.unary().forEach(one -> operations.put(one.method().getFullMethodName(), one.operation()));
                service.streaming().forEach(one -> operations.put(one.method().getFullMethodName(), one.operation()));
                registry.add(service);
            }

            @Override
            public void addInternal(ApiService service) {
                registry.addInternal(service);
            }
        };
    }

    /** All calls with one response, for a gateway whose clients write the API's requests themselves. They refuse invalid fields. */
    public List<ApiService.Unary<?, ?>> unary() {
        return unary.stream().<ApiService.Unary<?, ?>>map(this::withFieldCheck).toList();
    }

    private <Q, R> ApiService.Unary<Q, R> withFieldCheck(ApiService.Unary<Q, R> one) {
        return new ApiService.Unary<>(one.method(), (context, request) -> {
            String wrong = fields.wrong((Message) request);
            if (wrong != null) {
                throw Refusal.invalid(wrong);
            }
            return one.operation().run(context, request);
        });
    }

    /**
     * Returns the operation of a call with one response.
     *
     * @throws IllegalStateException if the call has not been added
     */
    @SuppressWarnings("unchecked")
    public <Q, R> Operation<Q, R> unary(MethodDescriptor<Q, R> method) {
        return (Operation<Q, R>) find(method);
    }

    /** Makes a call with one response. Every failure is one of the future. */
    public <Q, R> CompletableFuture<R> call(RequestContext context, MethodDescriptor<Q, R> method, Q request) {
        return FutureFailures.caught(() -> unary(method).run(context, request));
    }

    /** Like {@link #call}, but takes the refusal that says that the change is already made as a success. */
    public <Q> CompletableFuture<Void> callUnless(
            ErrorReason done, RequestContext context, MethodDescriptor<Q, ?> method, Q request) {
        return CompletableFuture.allOf(call(context, method, request)).exceptionally(failure -> {
            Refusal refusal = Errors.refusal(failure);
            if (refusal.reason() != done) {
                throw refusal;
            }
            return null;
        });
    }

    /** The offset of each partition at a start. Fails if one partition fails. */
    public CompletableFuture<List<Long>> offsets(
            RequestContext context, List<TopicPartition> partitions, Start.Builder at) {
        LookupOffsetsRequest lookup = LookupOffsetsRequest.newBuilder()
                .setAt(at)
                .addAllPartitions(partitions)
                .build();
        return call(context, LogServiceGrpc.getLookupOffsetsMethod(), lookup)
                .thenApply(response -> response.getOffsetsList().stream()
                        .map(GatewayOperations::offset)
                        .toList());
    }

    private static long offset(PartitionOffset found) {
        if (found.hasError()) {
            throw Errors.refusal(found.getError());
        }
        return found.getOffset();
    }

    /**
     * Runs the steps by which a gateway translates a request for a call, after checking the permissions of that call. So a caller without
     * them gets the same refusal in each protocol, and the audit log has the request once, even if a step fails. Every failure is one of
     * the future.
     *
     * @param names a request with the names of the resources
     */
    public <Q, T> CompletableFuture<T> checked(
            RequestContext context,
            MethodDescriptor<Q, ?> method,
            Q names,
            Function<RequestContext, CompletableFuture<T>> steps) {
        return FutureFailures.caught(() -> steps.apply(guard.check(context, method, names)));
    }

    /** Completes when the limits of its user permit a request that a gateway answers without a call. */
    public CompletableFuture<Void> admit(RequestContext context) {
        return guard.rates().admit(context, 0, false);
    }

    /**
     * Opens a call with a stream of responses. If the caller is refused at once, the receiver hears it before this method returns.
     *
     * @param executor passes on the messages that had to wait
     * @throws IllegalStateException if the call has not been added
     */
    @SuppressWarnings("unchecked")
    public <Q, R> GatewayStream<Q, R> open(
            RequestContext context,
            MethodDescriptor<Q, R> method,
            Executor executor,
            GatewayStream.Receiver<R> receiver) {
        return new GatewayStream<>((StreamOperation<Q, R>) find(method), context, executor, receiver);
    }

    private Object find(MethodDescriptor<?, ?> method) {
        Object operation = operations.get(method.getFullMethodName());
        if (operation == null) {
            throw new IllegalStateException("there is no operation for " + method.getFullMethodName());
        }
        return operation;
    }
}
