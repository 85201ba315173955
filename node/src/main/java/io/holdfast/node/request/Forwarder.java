package io.holdfast.node.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MissingMajority;
import io.holdfast.node.metadata.RetryWindow;
import io.holdfast.node.peer.BundledCalls;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.WriteOutcome;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a request on the node that leads its partition. If that is another node, the request is forwarded once. Retries until the caller's
 * deadline, as long as it is certain that nothing was written. Clients can therefore send requests to any node, and do not notice
 * elections. A caller that has gone may have sent the request elsewhere, so that ends the retries. Any thread.
 */
public final class Forwarder {
    /** On forwarded requests: the name of the principal that sent them. Only nodes can reach the port that trusts it. */
    private static final Metadata.Key<byte[]> FORWARDED_FOR =
            Metadata.Key.of("holdfast-forwarded-for-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** On forwarded reads: for how many bytes of records the sender has memory. */
    private static final Metadata.Key<String> GRANTED_BYTES =
            Metadata.Key.of("holdfast-granted-bytes", Metadata.ASCII_STRING_MARSHALLER);

    private static final long DOWN_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private final ClusterState state;
    private final NodeChannels channels;
    private final Timer timer;
    private final Retry retry;
    private final NodeMetrics metrics;
    private final Map<Channel, BundledCalls> bundles = new ConcurrentHashMap<>();

    /** @param timer runs the retries, which are whole requests */
    public Forwarder(ClusterState state, NodeChannels channels, Timer timer, NodeMetrics metrics) {
        this.state = state;
        this.channels = channels;
        this.timer = timer;
        this.retry = Retry.every(Duration.ofNanos(RETRY_NANOS), timer);
        this.metrics = metrics;
    }

    /** The principal that sent a request to the node that forwarded it; null if it was not forwarded. */
    public static @Nullable Principal forwardedFor(Metadata headers) {
        byte[] name = headers.get(FORWARDED_FOR);
        return name == null ? null : Principal.parse(new String(name, UTF_8));
    }

    /** The same channel, for a read whose response must fit a grant. */
    public static Channel within(MemoryGrant grant, Channel channel) {
        Metadata headers = new Metadata();
        headers.put(GRANTED_BYTES, Long.toString(grant.bytes()));
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** What the sender has reserved. A node never waits for memory on behalf of another, which could be waiting for it in turn. */
    public static MemoryGrant grantOf(Metadata headers) {
        String bytes = headers.get(GRANTED_BYTES);
        return bytes == null ? MemoryGrant.UNLIMITED : MemoryGrant.upTo(Long.parseLong(bytes));
    }

    /**
     * @param local answers with NOT_LEADER if this node does not lead the group
     * @param remote sends the same request over a channel to another node
     */
    public <T> CompletableFuture<T> run(
            RequestContext context,
            GroupId group,
            Supplier<CompletableFuture<T>> local,
            Function<Channel, ListenableFuture<T>> remote) {
        return new Attempt<>(context, group, local, sending(context, remote), false).start();
    }

    /**
     * The same for a request that would undo a later one of its client, such as the opening of a producer or a commit of offsets. Not
     * even the first attempt begins after the client has gone. And a client that can go to
     * the leader itself gets NOT_LEADER, because a node that has stalled may not know yet that the client has gone.
     */
    public <T> CompletableFuture<T> runInOrder(
            RequestContext context,
            GroupId group,
            Supplier<CompletableFuture<T>> local,
            Function<Channel, ListenableFuture<T>> remote) {
        return new Attempt<>(context, group, local, sending(context, remote), true).start();
    }

    private <T> Function<String, CompletableFuture<T>> sending(
            RequestContext context, Function<Channel, ListenableFuture<T>> remote) {
        return address -> GrpcFutures.future(remote.apply(to(context, address)));
    }

    /**
     * The same for a request that only reads, and may accept {@link AnyReplica any replica}.
     *
     * @param empty the answer to such a request if no replica is left
     */
    public <T> CompletableFuture<T> read(
            RequestContext context,
            GroupId group,
            Supplier<CompletableFuture<T>> local,
            Function<Channel, ListenableFuture<T>> remote,
            T empty) {
        return context.acceptsAnyReplica() && AnyReplica.node(state, group) == 0
                ? CompletableFuture.completedFuture(empty)
                : run(context, group, local, remote);
    }

    /**
     * The same for frequent requests, which share one stream to each node. The answer can arrive on an event loop, so what follows it must
     * not block.
     *
     * @param request called only if another node leads
     */
    public <Q extends MessageLite, R> CompletableFuture<R> runBundled(
            RequestContext context,
            GroupId group,
            Supplier<CompletableFuture<R>> local,
            MethodDescriptor<Q, R> method,
            Supplier<Q> request) {
        return new Attempt<>(
                        context,
                        group,
                        local,
                        address -> sendBundled(context, address, method, request.get(), leftNanos(context)),
                        false)
                .start();
    }

    /** Sends a frequent request to a certain node, without retries. The answer arrives as in {@link #runBundled}. */
    public <Q extends MessageLite, R> CompletableFuture<R> sendBundled(
            RequestContext context, String address, MethodDescriptor<Q, R> method, Q request, long timeoutNanos) {
        if (!BundledCalls.takes(request)) {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
            return GrpcFutures.future(
                    ClientCalls.futureUnaryCall(to(context, address).newCall(method, options), request));
        }
        return bundles.computeIfAbsent(channels.forRequests(address), channel -> new BundledCalls(channel, timer))
                .call(method, request, context.principal().toString(), timeoutNanos);
    }

    private static long leftNanos(RequestContext context) {
        return Math.min(
                Math.max(0, context.callerDeadlineNanos() - System.nanoTime()),
                RequestContext.DEADLINE_DEFAULT.toNanos());
    }

    /**
     * Runs a request on a certain node, without retries.
     *
     * @param node 0 for this node
     * @throws Refusal NODE_NOT_FOUND
     */
    public <T> CompletableFuture<T> runOn(
            RequestContext context,
            int node,
            Supplier<CompletableFuture<T>> local,
            Function<Channel, ListenableFuture<T>> remote) {
        if (node == 0 || node == state.nodeId() || context.isForwarded()) {
            return local.get();
        }
        String address = state.nodeAddress(node);
        if (address.isEmpty()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_NODE_NOT_FOUND,
                    "choose a node of the cluster: it has no node " + Integer.toUnsignedString(node));
        }
        return GrpcFutures.future(remote.apply(to(context, address)))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        FutureFailures.of(failure) instanceof StatusRuntimeException status
                                        && Errors.info(status) == null
                                ? Refusal.of(
                                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                                        "start node " + node + ", or look at its log: it does not answer ("
                                                + status.getStatus().getCode() + ")")
                                : FutureFailures.of(failure)));
    }

    /**
     * Runs on all nodes of the cluster.
     *
     * @param failed what stands for the answer of a node that fails
     * @return answers by node id; only the one of this node if another node asks
     */
    public <T> CompletableFuture<Map<Integer, T>> runOnEach(
            RequestContext context,
            Supplier<T> local,
            Function<Channel, ListenableFuture<T>> remote,
            Function<Throwable, T> failed) {
        Map<Integer, CompletableFuture<T>> answers = new TreeMap<>();
        state.image().nodes().keySet().forEach(id -> {
            if (id == state.nodeId() || !context.isForwarded()) {
                answers.put(
                        id,
                        runOn(context, id, () -> CompletableFuture.completedFuture(local.get()), remote)
                                .exceptionally(failed));
            }
        });
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenApply(ok -> {
                    Map<Integer, T> done = new TreeMap<>();
                    answers.forEach((id, answer) -> done.put(id, answer.join()));
                    return done;
                });
    }

    /** Runs {@link #ask} for all nodes, and completes with the answers that come. Never fails. */
    public <T> CompletableFuture<List<T>> askAll(
            Duration timeout, Supplier<CompletableFuture<T>> local, Function<Channel, ListenableFuture<T>> remote) {
        return GrpcFutures.all(state.image().nodes().keySet().stream()
                        .map(node -> ask(node, timeout, local, remote))
                        .toList())
                .thenApply(answers -> answers.stream().flatMap(Optional::stream).toList());
    }

    /** Asks a node on this node's own behalf. The result is empty after a failure or the timeout, and as soon as that node is down. */
    public <T> CompletableFuture<Optional<T>> ask(
            int node,
            Duration timeout,
            Supplier<CompletableFuture<T>> local,
            Function<Channel, ListenableFuture<T>> remote) {
        if (state.isDown(node)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        RequestContext own = RequestContext.ofNode(state.nodeId()).withDeadline(timeout);
        CompletableFuture<Optional<T>> answer = FutureFailures.caught(
                        () -> GrpcFutures.outsideRequest(() -> runOn(own, node, local, remote)))
                .handle((response, failure) -> Optional.ofNullable(response));
        giveUpIfSilent(node, timer.nanoTime() + timeout.toNanos(), answer);
        return answer;
    }

    private <T> void giveUpIfSilent(int node, long untilNanos, CompletableFuture<Optional<T>> answer) {
        if (state.isDown(node) || timer.nanoTime() - untilNanos >= 0) {
            answer.complete(Optional.empty());
        } else if (!answer.isDone()) {
            timer.schedule(() -> giveUpIfSilent(node, untilNanos, answer), DOWN_CHECK_NANOS);
        }
    }

    /** Runs here, and retries while the failure is temporary. */
    public <T> CompletableFuture<T> retry(RequestContext context, GroupId group, Supplier<CompletableFuture<T>> local) {
        return new Attempt<>(context, group, local, null, false).start();
    }

    /**
     * Sends a request with several items, each of which has its own answer. Until the deadline, retries the items that were certainly not
     * stored, also if the caller has gone: a consumer can close right after its last settlement.
     *
     * @param send never fails; completes with one answer per item, in order
     * @param errorOf returns an answer's error, which has no reason if the item was stored
     */
    public <T, R> CompletableFuture<List<R>> runEach(
            RequestContext context,
            List<T> items,
            Function<List<T>, CompletableFuture<List<R>>> send,
            Function<R, ItemError> errorOf) {
        return new ItemAttempts<>(send, errorOf, RetryWindow.until(context.deadlineNanos()), timer).run(items);
    }

    /** A channel to another node. Its requests have the principal and deadline of this request, and are not forwarded again. */
    public Channel to(RequestContext context, String address) {
        Metadata headers = new Metadata();
        headers.put(FORWARDED_FOR, context.principal().toString().getBytes(UTF_8));
        if (context.acceptsAnyReplica()) {
            headers.put(AnyReplica.HEADER, "true");
        }
        return ClientInterceptors.intercept(
                channels.forRequests(address),
                MetadataUtils.newAttachHeadersInterceptor(headers),
                new ClientInterceptor() {
                    @Override
                    public <Q, R> ClientCall<Q, R> interceptCall(
                            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                        return next.newCall(
                                method,
                                options.getDeadline() == null
                                        ? options.withDeadlineAfter(leftNanos(context), TimeUnit.NANOSECONDS)
                                        : options);
                    }
                });
    }

    private final class Attempt<T> {
        private final RequestContext context;
        private final GroupId group;

        private final Supplier<CompletableFuture<T>> local;
        /** Sends the request to an address. Null to run on this node, even if another one leads. */
        private final @Nullable Function<String, CompletableFuture<T>> remote;

        private final RetryWindow window;
        /** See {@link #runInOrder}. */
        private final boolean isInOrder;

        private boolean isRedirected;
        private int tries;
        /** The leader that the last refusal has named; 0 if it has named none. */
        private int hinted;

        Attempt(
                RequestContext context,
                GroupId group,
                Supplier<CompletableFuture<T>> local,
                @Nullable Function<String, CompletableFuture<T>> remote,
                boolean isInOrder) {
            this.isInOrder = isInOrder;
            this.context = context;
            this.group = group;
            this.local = local;
            this.remote = remote;
            this.window = RetryWindow.until(context.deadlineNanos());
        }

        CompletableFuture<T> start() {
            CompletableFuture<T> result = new CompletableFuture<>();
            retry.run(this::once, this::mayRetry).whenComplete((value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(MissingMajority.explain(state, group, failure));
                }
            });
            return result;
        }

        private CompletableFuture<T> once() {
            if (isInOrder) {
                context.checkAwaited();
            }
            if (context.isForwarded() || remote == null) {
                return local.get();
            }
            int leader = context.acceptsAnyReplica() ? AnyReplica.node(state, group) : leaderOrSubstitute(group);
            if (leader == state.nodeId() || (leader == 0 && state.replica(group) != null)) {
                return local.get();
            }
            int target = leader != 0 ? leader : anyReplica(group);
            String address = state.nodeAddress(target);
            if (address.isEmpty() || target == state.nodeId()) {
                return local.get();
            }
            if (isInOrder && context.redirectsTo().test(target)) {
                isRedirected = true;
                throw Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, leader, state.nodeAddress(leader));
            }
            metrics.forwarded.inc();
            return remote.apply(address)
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                            awaitsElection(failure)
                                    ? Refusal.of(
                                            ErrorReason.ERROR_REASON_UNAVAILABLE,
                                            "try again: the partition's leader accepts no connection")
                                    : withDetails(failure)));
        }

        /** Without a connection, the request has not left this node. So it can go to the next leader, if the group can elect one. */
        private boolean awaitsElection(Throwable failure) {
            return Throwables.getRootCause(failure) instanceof ConnectException
                    && !MissingMajority.isMissing(state.health().of(group));
        }

        /** A replica that waits for its copy hears from no leader, and can wait for a long time. */
        private int leaderOrSubstitute(GroupId wanted) {
            int leader = state.leader(wanted);
            PartitionReplica replica = state.replica(wanted);
            if (replica == null || replica.group().leaderNode() != 0) {
                return leader;
            }
            int substitute = state.health().substituteFor(wanted);
            return substitute == 0 ? leader : hinted != 0 ? hinted : substitute;
        }

        private int anyReplica(GroupId wanted) {
            TopicRow topic = state.image().topicIncludingDeleted(wanted.topicId());
            if (topic == null) {
                return 0;
            }
            List<Integer> nodes = topic.getAssignments(wanted.partition()).getReplicaNodesList();
            return nodes.get(tries++ % nodes.size());
        }

        private boolean mayRetry(Throwable failure) {
            if (context.isForwarded()
                    || isRedirected
                    || context.isCancelled()
                    || !window.isOpenAfter(RETRY_NANOS)
                    || (!context.acceptsAnyReplica() && MissingMajority.endsRetries(state, group, window))) {
                return false;
            }
            Throwable cause = FutureFailures.of(failure);
            boolean isOfOtherNode = cause instanceof StatusRuntimeException status && Errors.info(status) != null;
            if (!isOfOtherNode && !(cause instanceof Refusal)) {
                return false;
            }
            Refusal refusal = Errors.refusal(cause);
            learn(refusal);
            if (refusal.isOfTier() && context.allowance().isHeld()) {
                return false;
            }
            return refusal.outcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED
                    && (refusal.cure() == Cure.WAITING || (isOfOtherNode && isBehind(refusal.reason())));
        }

        /** Whether the other node reports a partition as missing that this node knows. The other node will learn of it soon. */
        private boolean isBehind(ErrorReason reason) {
            return (reason == ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND
                            || reason == ErrorReason.ERROR_REASON_PARTITION_NOT_FOUND)
                    && state.image().partition(group) != null;
        }

        /** Records the leader that another node has named. If this node has no replica of the partition, it has no other source. */
        private void learn(Refusal refusal) {
            hinted = 0;
            if (refusal.reason() == ErrorReason.ERROR_REASON_NOT_LEADER) {
                hinted = Integer.parseInt(refusal.facts().getOrDefault("leader_node", "0"));
                state.leaderHinted(group, hinted);
            }
        }
    }

    /** Marks the outcome as unknown if a call failed without details. */
    private static Throwable withDetails(Throwable failure) {
        Throwable cause = FutureFailures.of(failure);
        if (cause instanceof StatusRuntimeException status && Errors.info(status) == null) {
            boolean late = status.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
            return new Refusal(
                    late ? ErrorReason.ERROR_REASON_DEADLINE_EXPIRED : ErrorReason.ERROR_REASON_UNAVAILABLE,
                    WriteOutcome.WRITE_OUTCOME_UNKNOWN,
                    "the partition's leader did not answer ("
                            + status.getStatus().getCode()
                            + "): retry with a producer sequence, or check what is stored",
                    Duration.ofMillis(100),
                    Map.of());
        }
        return cause;
    }
}
