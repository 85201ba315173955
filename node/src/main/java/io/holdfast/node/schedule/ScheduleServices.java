package io.holdfast.node.schedule;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.schedule.ReplicaSchedule;
import io.holdfast.internal.v1.PreparedQuestionServiceGrpc;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Adds the schedule service, appends the records of this node's partitions when they are due, and asks about prepared ones. */
public final class ScheduleServices implements AutoCloseable {
    private static final long CUT_OFF_CHECK_MS = 1_000;

    private final RepeatedTask cutOffCheck;
    private final ScheduleTicker ticker;
    private final QuestionRounds questions;

    public ScheduleServices(NodeContext node, AppendValidator appends, LongSupplier clockMs) {
        ClusterState state = node.state();
        PreparedWatchers watchers = new PreparedWatchers(state, node.access());
        node.api().add(new ScheduleOperations(node, appends).service(watchers));
        node.api()
                .addInternal(ApiService.of(PreparedQuestionServiceGrpc.getServiceDescriptor())
                        .unary(
                                PreparedQuestionServiceGrpc.getOfferQuestionsMethod(),
                                (context, request) -> watchers.offer(request))
                        .build());
        ticker = new ScheduleTicker(state, clockMs, node.executor(), node.timer());
        questions = new QuestionRounds(node, watchers, clockMs);
        cutOffCheck = new RepeatedTask(
                watchers::endCutOff, watchers::areCutOff, CUT_OFF_CHECK_MS, node.executor(), node.timer());
        MetricRegistry metrics = node.metrics().registry();
        metrics.register("holdfast.schedule.records", (Gauge<Long>)
                () -> led(state).mapToLong(ReplicaSchedule::records).sum());
        metrics.register("holdfast.prepared.records", (Gauge<Long>)
                () -> led(state).mapToLong(ReplicaSchedule::prepared).sum());
        metrics.register("holdfast.prepared.oldest.seconds", (Gauge<Long>) () -> led(state)
                .flatMapToLong(schedule -> schedule.oldestPreparedMs().stream())
                .map(preparedMs -> (clockMs.getAsLong() - preparedMs) / 1000)
                .reduce(0, Math::max));
    }

    private static Stream<ReplicaSchedule> led(ClusterState state) {
        return state.replicas().values().stream()
                .filter(replica -> replica.group().isLeader())
                .map(PartitionReplica::schedule);
    }

    @Override
    public void close() {
        cutOffCheck.close();
        questions.close();
        ticker.close();
    }
}
