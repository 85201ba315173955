package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.KeyRange;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.request.StreamOperation;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.GetRoutesRequest;
import io.holdfast.v1.GetRoutesResponse;
import io.holdfast.v1.Node;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.Route;
import io.holdfast.v1.RouteServiceGrpc;
import io.holdfast.v1.SplitOff;
import io.holdfast.v1.WatchRoutesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The operations of RouteService. Any thread. */
public final class RouteOperations {
    private static final Duration CUT_OFF_RETRY = Duration.ofSeconds(1);
    /** Each update has all routes, so a watch pauses for so long per route. When a node dies, hundreds of leaders change in a row. */
    private static final long PAUSE_NANOS_PER_ROUTE = 100_000;

    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private final ClusterState state;
    private final Limits limits;
    private final AccessControl access;
    private final Headers headers;
    private final Executor executor;
    private final ScheduledExecutorService timer;

    RouteOperations(NodeContext node) {
        this.state = node.state();
        this.limits = node.config().limits();
        this.access = node.access();
        this.headers = node.headers();
        this.executor = node.executor();
        this.timer = node.timer();
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(RouteServiceGrpc.getServiceDescriptor())
                .unary(RouteServiceGrpc.getGetRoutesMethod(), this::getRoutes)
                .streaming(
                        RouteServiceGrpc.getWatchRoutesMethod(),
                        StreamOperation.answering(
                                (context, request, to) -> new Watch(context, request.getTopicsList(), to).start()))
                .build();
    }

    private CompletableFuture<GetRoutesResponse> getRoutes(RequestContext context, GetRoutesRequest request) {
        GetRoutesResponse routes = routes(context, request.getTopicsList());
        if (!context.acceptsAnyReplica() && (request.getTopicsCount() == 0 || routes.getUnknownTopicsCount() > 0)) {
            state.checkLoaded();
        }
        return CompletableFuture.completedFuture(routes);
    }

    /** Sends the latest routes when they have changed and the client can receive them. Intermediate versions are skipped. */
    private final class Watch {
        private final RequestContext context;
        private final List<String> topics;
        private final ResponseStream<WatchRoutesResponse> to;
        private final AtomicBoolean queued = new AtomicBoolean();
        private final Runnable watcher = this::changed;
        private long sentVersion;
        private boolean ended;
        private long pauseEndNanos = System.nanoTime();

        Watch(RequestContext context, List<String> topics, ResponseStream<WatchRoutesResponse> to) {
            this.context = context;
            this.topics = topics;
            this.to = to;
        }

        void start() {
            to.onReady(this::changed);
            to.onCancel(() -> state.unwatch(watcher));
            state.watch(watcher);
            changed();
        }

        private void changed() {
            if (queued.compareAndSet(false, true)) {
                executor.execute(this::sendAfterPause);
            }
        }

        private synchronized void sendAfterPause() {
            long pauseNanos = pauseEndNanos - System.nanoTime();
            if (pauseNanos > 0) {
                timer.schedule(() -> executor.execute(this::sendAfterPause), pauseNanos, TimeUnit.NANOSECONDS);
            } else {
                queued.set(false);
                send();
            }
        }

        private void send() {
            long version = state.version();
            if (to.isCancelled()) {
                state.unwatch(watcher);
            } else if (!ended && version > sentVersion && to.isReady()) {
                sentVersion = version;
                GetRoutesResponse routes = routes(context, topics);
                if (!state.isLoading()
                        || context.acceptsAnyReplica()
                        || (!topics.isEmpty() && routes.getUnknownTopicsCount() == 0)) {
                    to.send(WatchRoutesResponse.newBuilder().setRoutes(routes).build());
                }
                pauseEndNanos =
                        System.nanoTime() + Math.min(PAUSE_NANOS_MAX, routes.getRoutesCount() * PAUSE_NANOS_PER_ROUTE);
                if (state.isCutOff()) { // other nodes may know newer leaders
                    ended = true;
                    state.unwatch(watcher);
                    to.fail(Refusal.later(
                            ErrorReason.ERROR_REASON_UNAVAILABLE,
                            "use another node: this one cannot reach most of the others",
                            CUT_OFF_RETRY));
                }
            }
        }
    }

    /** Topics that the caller may not see are treated as if they did not exist; other calls give the reason. */
    private GetRoutesResponse routes(RequestContext context, List<String> topics) {
        MetadataImage image = state.image();
        GetRoutesResponse.Builder response = GetRoutesResponse.newBuilder()
                .setHeader(headers.header())
                .setMetadataVersion(image.version())
                .setRecordBytesMax(limits.recordBytesMax())
                .setBatchBytesMax(limits.batchBytesMax());
        image.nodes().values().forEach(node -> response.addNodes(toApi(node)));
        List<TopicRow> rows = new ArrayList<>();
        if (topics.isEmpty()) {
            image.topicsIncludingDeleted().values().stream()
                    .filter(row -> maySee(context, row))
                    .forEach(rows::add);
        } else {
            for (String name : topics) {
                TopicRow row = image.topic(name);
                if (row == null || !maySee(context, row)) {
                    response.addUnknownTopics(name);
                } else {
                    rows.add(row);
                }
            }
        }
        boolean leadersKnown = !state.isCutOff();
        for (TopicRow topic : rows) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                response.addRoutes(route(topic, p, leadersKnown));
            }
        }
        return response.build();
    }

    private boolean maySee(RequestContext context, TopicRow topic) {
        return access.maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic.getName());
    }

    private Route route(TopicRow topic, int partition, boolean leaderKnown) {
        GroupId group = MetadataImage.group(topic, partition);
        PartitionReplica replica = state.replica(group);
        PartitionAssignment assignment = topic.getAssignments(partition);
        boolean splitting = TopicKeys.isSplitting(assignment);
        KeyRange keys = TopicKeys.range(topic, partition);
        Route.Builder route = Route.newBuilder()
                .setPartition(MetadataImage.topicPartition(topic, partition))
                .setLeaderNode(leaderKnown ? state.answeringLeader(group) : 0)
                .setTerm(replica == null ? 0 : replica.group().term())
                .addAllReplicaNodes(assignment.getReplicaNodesList())
                .setHashFirst(splitting ? 1 : keys.getFirst())
                .setHashLast(splitting ? 0 : keys.getLast())
                .setKeysVersion(assignment.getKeysVersion())
                .setPartitioner(topic.getConfig().getPartitioner());
        if (topic.getConfig().hasMaxMessageBytes()) {
            route.setMaxMessageBytes(topic.getConfig().getMaxMessageBytes());
        }
        if (assignment.hasParent() && !splitting) {
            route.setSplitOff(SplitOff.newBuilder()
                    .setParent(assignment.getParent().getPartition())
                    .setParentEnd(assignment.getParent().getEndOffset()));
        }
        return route.build();
    }

    static Node toApi(NodeRow node) {
        return Node.newBuilder()
                .setNodeId(node.getNodeId())
                .setAddress(node.getApiAddress())
                .setRack(node.getRack())
                .setVersion(node.getVersion())
                .build();
    }
}
