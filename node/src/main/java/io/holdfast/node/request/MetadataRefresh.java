package io.holdfast.node.request;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.SharedCall;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.v1.CreateSnapshotRequest;
import io.holdfast.v1.DescribeSnapshotRequest;
import io.holdfast.v1.ExportSessionsRequest;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.ListBacklogsRequest;
import io.holdfast.v1.ListConnectionsRequest;
import io.holdfast.v1.ListConsumerGroupsRequest;
import io.holdfast.v1.ListConsumersRequest;
import io.holdfast.v1.ListPermissionsRequest;
import io.holdfast.v1.ListQueueGroupsRequest;
import io.holdfast.v1.ListScheduledRequest;
import io.holdfast.v1.ListSessionsRequest;
import io.holdfast.v1.ListSnapshotsRequest;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.ListTransactionsRequest;
import io.holdfast.v1.ListUsersRequest;
import io.holdfast.v1.PlanQueueGroupPurgeRequest;
import io.holdfast.v1.RestoreSessionsRequest;
import io.holdfast.v1.SeekConsumerGroupRequest;
import io.holdfast.v1.SeekQueueGroupRequest;
import io.holdfast.v1.SeekToSnapshotRequest;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Refreshes the node's metadata where an old copy would give a wrong answer. The copy is old if the node was down, paused or cut off.
 *
 * <ul>
 *   <li>Before an operation that must cover all partitions of a topic, and before a linearizable request.
 *   <li>Before the node reports that a topic, partition, group, user or node does not exist. If the metadata have changed, the operation
 *       runs again.
 *   <li>Before a list, if the node has not had the current metadata since its start.
 * </ul>
 *
 * However many requests ask, at most two refreshes are in progress. Any thread.
 */
public final class MetadataRefresh {
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(2);

    /** Requests that would leave out the partitions that this node does not know. */
    private static final Set<Class<?>> FOR_ALL_PARTITIONS = Set.of(
            CreateSnapshotRequest.class,
            DescribeSnapshotRequest.class,
            ExportSessionsRequest.class,
            ListScheduledRequest.class,
            RestoreSessionsRequest.class,
            PlanQueueGroupPurgeRequest.class,
            SeekConsumerGroupRequest.class,
            SeekToSnapshotRequest.class,
            SeekQueueGroupRequest.class);

    /** Requests whose answers would leave out whatever a node that still loads its metadata does not know. */
    private static final Set<Class<?>> LISTS = Set.of(
            ListBacklogsRequest.class,
            ListConnectionsRequest.class,
            ListConsumersRequest.class,
            ListConsumerGroupsRequest.class,
            ListPermissionsRequest.class,
            ListQueueGroupsRequest.class,
            ListSessionsRequest.class,
            ListSnapshotsRequest.class,
            ListTopicsRequest.class,
            ListTransactionsRequest.class,
            ListUsersRequest.class);

    private final ClusterState state;
    private final MetadataClient metadata;
    private final Executor executor;
    private final SharedCall<Void> refreshes = new SharedCall<>(this::refresh);

    public MetadataRefresh(ClusterState state, MetadataClient metadata, Executor executor) {
        this.state = state;
        this.metadata = metadata;
        this.executor = executor;
    }

    /** The same registry, whose operations refresh the metadata when they need to. */
    public ApiRegistry around(ApiRegistry registry) {
        return new ApiRegistry() {
            @Override
            public void add(ApiService service) {
                registry.add(around(service));
            }

            @Override
            public void addInternal(ApiService service) {
                registry.addInternal(around(service));
            }
        };
    }

    private ApiService around(ApiService service) {
        return new ApiService(
                service.descriptor(),
                service.unary().stream()
                        .<ApiService.Unary<?, ?>>map(this::around)
                        .toList(),
                service.streaming());
    }

    private <Q, R> ApiService.Unary<Q, R> around(ApiService.Unary<Q, R> one) {
        return one.withOperation(around(one.operation()));
    }

    private <Q, R> Operation<Q, R> around(Operation<Q, R> operation) {
        return (context, request) -> {
            if (context.acceptsAnyReplica() && !state.replaying().contains(GroupId.METADATA)) {
                return operation.run(context, request);
            }
            if (needsCurrentMetadata(request) || (state.isLoading() && LISTS.contains(request.getClass()))) {
                return refreshed().thenComposeAsync(ok -> operation.run(context, request), executor);
            }
            long known = state.image().version();
            Supplier<CompletableFuture<R>> attempt = () -> operation.run(context, request);
            return FutureFailures.caught(attempt)
                    .exceptionallyCompose(failure -> isNotFound(failure)
                            ? retry(known, failure, attempt)
                            : CompletableFuture.failedFuture(failure));
        };
    }

    private static boolean needsCurrentMetadata(Object request) {
        return (request instanceof GetTopicRequest topic && topic.getLinearizable())
                || (request instanceof ListTopicsRequest topics && topics.getLinearizable())
                || (request instanceof ListQueueGroupsRequest groups && groups.getLinearizable())
                || (request instanceof ListSnapshotsRequest snapshots && snapshots.getLinearizable())
                || FOR_ALL_PARTITIONS.contains(request.getClass());
    }

    private static boolean isNotFound(Throwable failure) {
        return FutureFailures.of(failure) instanceof Refusal refusal
                && switch (refusal.reason()) {
                    case ERROR_REASON_TOPIC_NOT_FOUND,
                            ERROR_REASON_PARTITION_NOT_FOUND,
                            ERROR_REASON_GROUP_NOT_FOUND,
                            ERROR_REASON_USER_NOT_FOUND,
                            ERROR_REASON_SESSION_NOT_FOUND,
                            ERROR_REASON_SNAPSHOT_NOT_FOUND,
                            ERROR_REASON_TRANSACTION_NOT_FOUND,
                            ERROR_REASON_NODE_NOT_FOUND -> true;
                    default -> false;
                };
    }

    private <T> CompletableFuture<T> retry(long known, Throwable notFound, Supplier<CompletableFuture<T>> attempt) {
        return refreshed()
                .thenCompose(ok ->
                        state.image().version() > known ? attempt.get() : CompletableFuture.failedFuture(notFound));
    }

    /** Completes when this node knows everything that was decided before the call. Otherwise it fails with UNAVAILABLE. */
    public CompletableFuture<Void> refreshed() {
        return refreshes.ask().exceptionally(failure -> {
            throw state.lacksMetadata("could not refresh its metadata", Duration.ofMillis(200));
        });
    }

    private CompletableFuture<Void> refresh() {
        return metadata.current(REFRESH_TIMEOUT).thenAccept(state::publish);
    }
}
