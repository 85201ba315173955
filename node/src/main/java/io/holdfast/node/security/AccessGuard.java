package io.holdfast.node.security;

import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiRegistry;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.OpenCallRegistry;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.StreamOperation;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.RecordServiceGrpc;
import io.holdfast.v1.RouteServiceGrpc;
import io.holdfast.v1.ScheduleServiceGrpc;
import io.holdfast.v1.SubjectServiceGrpc;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Checks the permissions for each request before its operation runs, independent of the protocol. The node that receives a request from a
 * client checks it, not the node to which it is forwarded. The open calls of all protocols are checked again when users or permissions
 * change, and regularly, because credentials expire. They are ended if their client has lost a permission or its credentials. Any thread.
 */
public final class AccessGuard {
    private static final int EXPIRY_SECONDS = 5;
    /** Streams whose requests change nothing. */
    private static final Set<MethodDescriptor<?, ?>> READING_STREAMS = Set.of(
            LogServiceGrpc.getReadStreamMethod(),
            RecordServiceGrpc.getFollowMethod(),
            RouteServiceGrpc.getWatchRoutesMethod(),
            ScheduleServiceGrpc.getWatchPreparedMethod(),
            SubjectServiceGrpc.getSubscribeMethod());

    private final AccessTable table;
    private final AccessControl access;
    private final UserRates rates;
    private final OpenCallRegistry open;

    private volatile Object checkedUsers;

    /** @param timer its tasks only pass their work to the executor */
    public AccessGuard(AccessControl access, ClusterState state, Executor executor, ScheduledExecutorService timer) {

        this.table = new AccessTable(topic -> Mirrors.isRestoring(state.image().topic(topic)));
        this.access = access;
        this.rates = new UserRates(
                new UserThrottles(state),
                System::nanoTime,
                (task, nanos) -> timer.schedule(() -> executor.execute(task), nanos, TimeUnit.NANOSECONDS));
        this.open = access.openCalls();

        this.checkedUsers = state.image().users();
        state.watch(() -> {
            if (checkedUsers != state.image().users()) {
                checkedUsers = state.image().users();
                executor.execute(open::checkAgain);
            }
        });
        timer.scheduleWithFixedDelay(
                () -> executor.execute(open::checkCredentials), EXPIRY_SECONDS, EXPIRY_SECONDS, TimeUnit.SECONDS);
    }

    /** The same registry, with a check for each service. */
    public ApiRegistry around(ApiRegistry registry) {
        return new ApiRegistry() {
            @Override
            public void add(ApiService service) {
                registry.add(guarded(service));
            }

            @Override
            public void addInternal(ApiService service) {
                registry.addInternal(service);
            }
        };
    }

    private ApiService guarded(ApiService service) {
        return new ApiService(
                service.descriptor(),
                service.unary().stream()
                        .<ApiService.Unary<?, ?>>map(this::guarded)
                        .toList(),
                service.streaming().stream()
                        .<ApiService.Streaming<?, ?>>map(this::guarded)
                        .toList());
    }

    private <Q, R> ApiService.Unary<Q, R> guarded(ApiService.Unary<Q, R> one) {
        AccessTable.Rule<Q> rule = table.rule(one.method());
        Operation<Q, R> operation = MessageCounts.counting(one.operation());
        String call = one.method().getBareMethodName();
        boolean waits = waits(one.method());
        return new ApiService.Unary<>(one.method(), (context, request) -> {
            if (context.isForwarded()) {
                return operation.run(context, request);
            }
            List<Need> needs = rule.needs(request);
            access.check(context, call, needs);
            Supplier<CompletableFuture<R>> run =
                    () -> waits ? waiting(context, call, needs, operation, request) : operation.run(context, request);
            return rates.run(context, one.method(), request, run);
        });
    }

    /** Whether requests of a method have a field {@code wait}. */
    private static boolean waits(MethodDescriptor<?, ?> method) {
        return method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                && schema.getMethodDescriptor().getInputType().findFieldByName("wait") != null;
    }

    private <Q, R> CompletableFuture<R> waiting(
            RequestContext context, String call, List<Need> needs, Operation<Q, R> operation, Q request) {
        WaitingRequest<R> waiting = new WaitingRequest<>(context, access, call, needs);
        open.add(waiting);
        CompletableFuture<R> response;
        try {
            response = waiting.answeredBy(operation.run(waiting.context(), request));
        } catch (RuntimeException e) {
            open.remove(waiting);
            throw e;
        }
        response.whenComplete((result, failure) -> open.remove(waiting));
        // The permissions may have changed between the first check and the registration.
        waiting.checkAgain();
        return response;
    }

    /** For gateways that apply the limits to whole requests of their protocol. */
    public UserRates rates() {
        return rates;
    }

    /**
     * Checks the permissions of a call before a gateway translates the request, or answers it without the operation.
     *
     * @param names a request with the names of the resources
     * @return the context for the further steps
     * @throws Refusal if the caller lacks a permission
     */
    public <Q> RequestContext check(RequestContext context, MethodDescriptor<Q, ?> method, Q names) {
        List<Need> needs = table.rule(method).needs(names);
        access.check(context, method.getBareMethodName(), needs);
        return context.auditedFor(needs);
    }

    private <Q, R> ApiService.Streaming<Q, R> guarded(ApiService.Streaming<Q, R> one) {
        AccessTable.Rule<Q> rule = table.rule(one.method());
        StreamOperation<Q, R> operation = one.operation();
        boolean writes = !READING_STREAMS.contains(one.method());
        return new ApiService.Streaming<>(one.method(), (context, to) -> {
            if (context.isForwarded()) {
                return operation.open(context, to);
            }
            ThrottledStream<Q, R> throttled = rates.stream(context, one.method(), to);
            GuardedStream<Q, R> stream = new GuardedStream<>(
                    context, one.method().getBareMethodName(), access, writes, rule, throttled, open::remove);
            open.add(stream);
            stream.checkAgain();
            StreamOperation<Q, R> allowed =
                    stream.hasEnded() ? StreamOperation.answering((caller, request, nobody) -> {}) : operation;
            return throttled.counted(stream.checked(allowed.open(context, stream)));
        });
    }
}
