package io.holdfast.node.monitor;

import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.connection.ConnectionRegistry;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.ClusterClients;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.WallClock;
import io.holdfast.v1.GetBacklogHistoryRequest;
import io.holdfast.v1.GetBacklogHistoryResponse;
import io.holdfast.v1.GetMetricHistoryRequest;
import io.holdfast.v1.GetMetricHistoryResponse;
import io.holdfast.v1.ListBacklogsRequest;
import io.holdfast.v1.ListBacklogsResponse;
import io.holdfast.v1.MetricServiceGrpc;
import io.holdfast.v1.NodeMetricHistory;
import io.holdfast.v1.ResourceType;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Measures the metrics of this node regularly, and answers MetricService for all nodes. Any thread. */
public final class MonitorServices implements AutoCloseable {
    private static final long MEASURE_MS = 5_000;
    /** A node that takes longer is reported as missing, so that the others can be shown. */
    private static final long NODE_MS_MAX = 1_500;

    private final NodeContext node;
    private final GroupFigures groups;
    private final MetricHistory history;
    private final BacklogHistory backlogs = new BacklogHistory();
    private final RepeatedTask measuring;
    private final RepeatedTask sampling;

    public MonitorServices(NodeContext node, GroupFigures groups) {
        this.node = node;
        this.groups = groups;
        history = new MetricHistory(node.metrics().registry(), System::nanoTime);
        measuring = new RepeatedTask(this::measure, MEASURE_MS, node.executor(), node.timer());
        sampling =
                new RepeatedTask(node.clients()::sample, ConnectionRegistry.SAMPLE_MS, node.executor(), node.timer());
        node.api().add(new ClusterClients(node).service());
        node.api()
                .add(ApiService.of(MetricServiceGrpc.getServiceDescriptor())
                        .unary(MetricServiceGrpc.getGetMetricHistoryMethod(), this::getMetricHistory)
                        .unary(MetricServiceGrpc.getListBacklogsMethod(), this::listBacklogs)
                        .unary(MetricServiceGrpc.getGetBacklogHistoryMethod(), this::getBacklogHistory)
                        .build());
    }

    private void measure() {
        history.measure(WallClock.millis());
        backlogs.add(WallClock.millis(), () -> groups.backlogs((topic, group) -> true));
    }

    private CompletableFuture<GetBacklogHistoryResponse> getBacklogHistory(
            RequestContext context, GetBacklogHistoryRequest request) {
        int partitions = node.state().topic(request.getTopic()).getAssignmentsCount();
        GroupRow group = node.state().image().groups().get(request.getTopic(), request.getGroup());
        long createdMs = group == null ? Long.MAX_VALUE : group.getCreatedMs();
        Supplier<GetBacklogHistoryResponse> local = () -> GetBacklogHistoryResponse.newBuilder()
                .addAllSamples(backlogs.of(request.getTopic(), request.getGroup()).stream()
                        .filter(one -> Headers.millis(one.getTime()) >= createdMs)
                        .toList())
                .build();
        if (context.isForwarded()) {
            return CompletableFuture.completedFuture(local.get());
        }
        return node.forwarder()
                .runOnEach(
                        context,
                        local,
                        other -> MetricServiceGrpc.newFutureStub(other)
                                .withDeadlineAfter(NODE_MS_MAX, TimeUnit.MILLISECONDS)
                                .getBacklogHistory(request),
                        failure -> GetBacklogHistoryResponse.getDefaultInstance())
                .thenApply(answers -> GetBacklogHistoryResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .addAllSamples(BacklogHistory.sums(
                                answers.values().stream().flatMap(one -> one.getSamplesList().stream()), partitions))
                        .build());
    }

    private CompletableFuture<GetMetricHistoryResponse> getMetricHistory(
            RequestContext context, GetMetricHistoryRequest request) {
        long afterMs = request.hasAfter() ? Headers.millis(request.getAfter()) : Long.MIN_VALUE;
        return node.forwarder()
                .runOnEach(
                        context,
                        () -> GetMetricHistoryResponse.newBuilder()
                                .addNodes(history.after(afterMs).toBuilder()
                                        .setNodeId(node.state().nodeId()))
                                .build(),
                        other -> MetricServiceGrpc.newFutureStub(other)
                                .withDeadlineAfter(NODE_MS_MAX, TimeUnit.MILLISECONDS)
                                .getMetricHistory(request),
                        failure -> GetMetricHistoryResponse.newBuilder()
                                .addNodes(NodeMetricHistory.newBuilder().setError(Errors.item(failure)))
                                .build())
                .thenApply(answers -> {
                    GetMetricHistoryResponse.Builder response = GetMetricHistoryResponse.newBuilder()
                            .setHeader(node.headers().header());
                    answers.forEach((id, answer) ->
                            response.addNodes(answer.getNodes(0).toBuilder().setNodeId(id)));
                    return response.build();
                });
    }

    private CompletableFuture<ListBacklogsResponse> listBacklogs(RequestContext context, ListBacklogsRequest request) {
        return node.forwarder()
                .runOnEach(
                        context,
                        () -> localBacklogs(context, request),
                        other -> MetricServiceGrpc.newFutureStub(other)
                                .withDeadlineAfter(NODE_MS_MAX, TimeUnit.MILLISECONDS)
                                .listBacklogs(request),
                        failure -> ListBacklogsResponse.newBuilder()
                                .addMissingNodes(0)
                                .build())
                .thenApply(answers -> BacklogPages.merged(answers, request)
                        .setHeader(node.headers().header())
                        .build());
    }

    private ListBacklogsResponse localBacklogs(RequestContext context, ListBacklogsRequest request) {
        Predicate<String> isAsked = topic -> request.getTopic().isEmpty() || topic.equals(request.getTopic());
        AccessControl access = node.access();
        ListBacklogsResponse.Builder answer = BacklogPages.of(
                groups.backlogs(
                        (topic, group) -> isAsked.test(topic) && access.maySeeGroup(context.principal(), topic, group)),
                request);
        if (request.getWithScheduled()) {
            ScheduledTopics.addLocal(
                    answer,
                    node.state(),
                    isAsked.and(topic -> access.maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic)));
        }
        return answer.build();
    }

    @Override
    public void close() {
        measuring.close();
        sampling.close();
    }
}
