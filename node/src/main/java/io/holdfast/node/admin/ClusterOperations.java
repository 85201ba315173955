package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.SetNodeStateCommand;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.DisplayNames;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ClusterEvent;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.DescribeClusterRequest;
import io.holdfast.v1.DescribeClusterResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ListEventsRequest;
import io.holdfast.v1.ListEventsResponse;
import io.holdfast.v1.NodeState;
import io.holdfast.v1.RaiseFeatureLevelRequest;
import io.holdfast.v1.RaiseFeatureLevelResponse;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.SetNodeStateRequest;
import io.holdfast.v1.SetNodeStateResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The operations of ClusterService. Any thread. */
public final class ClusterOperations {
    private static final long WAIT_MS_MAX = 30_000;

    private final ClusterState state;
    private final MetadataReplica metadata;
    private final MetadataClient client;
    private final ClusterReport report;
    private final EngineOperations engine;
    private final Headers headers;
    private final AccessControl access;
    private final Forwarder forwarder;
    private final ScheduledExecutorService timer;

    ClusterOperations(
            NodeContext node,
            MetadataReplica metadata,
            NodeChannels channels,
            DiskFacts disk,
            EngineWatch watch,
            RecordHolders holders) {
        this.state = node.state();
        this.metadata = metadata;
        this.client = node.metadata();
        this.report = new ClusterReport(state, metadata, channels, disk, node.headers(), holders);
        this.engine = new EngineOperations(node, watch);
        this.headers = node.headers();
        this.access = node.access();
        this.forwarder = node.forwarder();
        this.timer = node.timer();
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(ClusterServiceGrpc.getServiceDescriptor())
                .unary(ClusterServiceGrpc.getDescribeClusterMethod(), this::describeCluster)
                .unary(ClusterServiceGrpc.getSetNodeStateMethod(), this::setNodeState)
                .unary(ClusterServiceGrpc.getRaiseFeatureLevelMethod(), this::raiseFeatureLevel)
                .unary(ClusterServiceGrpc.getDescribeEngineMethod(), engine::describe)
                .unary(ClusterServiceGrpc.getSetEngineMethod(), engine::set)
                .unary(ClusterServiceGrpc.getListEventsMethod(), this::listEvents)
                .build();
    }

    private CompletableFuture<DescribeClusterResponse> describeCluster(
            RequestContext context, DescribeClusterRequest request) {
        return forwarder.runOn(
                context,
                request.getNodeId(),
                () -> report.describe(
                        request, id -> access.maySee(context.principal(), ResourceType.RESOURCE_TYPE_PRODUCER, id)),
                node -> ClusterServiceGrpc.newFutureStub(node).describeCluster(request));
    }

    private CompletableFuture<SetNodeStateResponse> setNodeState(RequestContext context, SetNodeStateRequest request) {
        int node = request.getNodeId();
        NodeState wanted = request.getState();
        if (wanted == NodeState.NODE_STATE_UNSPECIFIED || wanted == NodeState.UNRECOGNIZED) {
            throw Refusal.invalid("set the state of the node: active, cordoned, draining or removing");
        }
        Duration left = context.left();
        return client.current(left).thenCompose(image -> {
            if (!image.nodes().containsKey(node)) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_NODE_NOT_FOUND,
                        "choose a node of the cluster: it has no node " + Integer.toUnsignedString(node));
            }
            NodePlans.checkMajorities(image, node, wanted, state, metadata.voters());
            SetNodeStateResponse plan = NodePlans.plan(image, node, wanted, state).toBuilder()
                    .setHeader(headers.header())
                    .build();
            if (request.getPlanOnly()) {
                return CompletableFuture.completedFuture(plan);
            }
            return client.submit(
                            MetadataCommand.newBuilder()
                                    .setSetNodeState(SetNodeStateCommand.newBuilder()
                                            .setNodeId(node)
                                            .setState(wanted))
                                    .build(),
                            left)
                    .thenCompose(reply -> client.applied(reply.getIndex(), left))
                    .thenApply(ok -> plan);
        });
    }

    private CompletableFuture<RaiseFeatureLevelResponse> raiseFeatureLevel(
            RequestContext context, RaiseFeatureLevelRequest request) {
        Duration left = context.left();
        return client.current(left).thenCompose(image -> {
            Collection<NodeRow> nodes = image.nodes().values();
            int before = image.clusterNodes().featureLevel();
            int after = FeatureLevel.highest(image);
            RaiseFeatureLevelResponse plan = RaiseFeatureLevelResponse.newBuilder()
                    .setHeader(headers.header())
                    .setBefore(before)
                    .setAfter(after)
                    .addAllHeldBackBy(FeatureLevel.heldBackBy(nodes))
                    .build();
            return request.getPlanOnly() || after == before
                    ? CompletableFuture.completedFuture(plan)
                    : raise(after, left).thenApply(ok -> plan);
        });
    }

    private CompletableFuture<Void> raise(int level, Duration left) {
        MetadataCommand command = MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(level))
                .build();
        return client.submit(command, left).thenCompose(reply -> {
            if (reply.getResult() != MetadataResult.METADATA_RESULT_DONE) {
                throw Refusal.invalid(reply.getMessage());
            }
            return client.appliedEverywhere(reply.getIndex());
        });
    }

    private CompletableFuture<ListEventsResponse> listEvents(RequestContext context, ListEventsRequest request) {
        long wait = Math.min(
                TimeUnit.SECONDS.toMillis(request.getWait().getSeconds())
                        + TimeUnit.NANOSECONDS.toMillis(request.getWait().getNanos()),
                WAIT_MS_MAX);
        CompletableFuture<ListEventsResponse> result = new CompletableFuture<>();
        Runnable look = () -> {
            List<ClusterEvent> events = state.image().events().after(request.getAfter());
            if (!events.isEmpty()) {
                result.complete(response(events));
            }
        };
        state.watch(look);
        result.whenComplete((answer, failure) -> state.unwatch(look));
        look.run();
        timer.schedule(() -> result.complete(response(List.of())), Math.max(0, wait), TimeUnit.MILLISECONDS);
        return result;
    }

    private ListEventsResponse response(List<ClusterEvent> events) {
        return ListEventsResponse.newBuilder()
                .setHeader(headers.header())
                .addAllEvents(events.stream()
                        .map(event -> event.toBuilder()
                                .setDisplayText(DisplayNames.in(event.getText()))
                                .build())
                        .toList())
                .build();
    }
}
