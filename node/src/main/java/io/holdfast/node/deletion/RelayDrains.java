package io.holdfast.node.deletion;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.RelayedTopics;
import io.holdfast.consensus.metadata.RemovedRoutes;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GetRelayNeedsRequest;
import io.holdfast.internal.v1.GetRelayNeedsResponse;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.RelayDrainServiceGrpc;
import io.holdfast.internal.v1.RelayDrainsCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.EachPartition;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes deleted topics and {@link RemovedRoutes} from the metadata when no record needs them for the relay. The leader of the metadata
 * asks the leaders of the partitions. It stores nothing, so the next one simply asks again. Any thread.
 */
public final class RelayDrains implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RelayDrains.class);

    private static final long ROUND_MS = 500;
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(2);
    private static final Duration COMMAND_PATIENCE = Duration.ofSeconds(10);

    /** Stands for all versions, in a partition of a deleted topic where no record waits. */
    private static final long DRAINED = Long.MAX_VALUE;

    private final NodeContext node;
    private final ClusterState state;

    /** The version up to which each partition needs no removed route. */
    private final Map<GroupId, Long> passed = new ConcurrentHashMap<>();

    private final AtomicBoolean isBusy = new AtomicBoolean();
    private final RepeatedTask rounds;

    public RelayDrains(NodeContext node) {
        this.node = node;
        state = node.state();
        node.api()
                .addInternal(ApiService.of(RelayDrainServiceGrpc.getServiceDescriptor())
                        .unary(RelayDrainServiceGrpc.getGetRelayNeedsMethod(), (context, request) -> needsHere(request))
                        .build());
        rounds = new RepeatedTask(this::round, this::isNeeded, ROUND_MS, node.executor(), node.timer());
    }

    private boolean isNeeded() {
        MetadataImage image = state.image();
        return node.metadata().isLeader()
                && (!image.removedRoutes().all().isEmpty()
                        || RelayedTopics.deleted(image).findAny().isPresent());
    }

    private void round() {
        if (!isBusy.compareAndSet(false, true)) {
            return;
        }
        MetadataImage image = state.image();
        List<TopicRow> topics = (image.removedRoutes().all().isEmpty()
                        ? RelayedTopics.deleted(image)
                        : RelayedTopics.of(image))
                .toList();
        passed.keySet().removeIf(state::isRemoved);
        EachPartition.run(topics.stream(), node.executor(), partition -> ask(image, partition))
                .thenCompose(ok -> forgetUnused(image, topics))
                .whenComplete((ok, repeatedInNextRound) -> isBusy.set(false));
    }

    /** A record that is committed after the answer was not acknowledged before the removals in the image. Never fails. */
    private CompletableFuture<Void> ask(MetadataImage image, GroupId partition) {
        boolean isDeleted = Objects.requireNonNull(image.topicIncludingDeleted(partition.topicId()))
                .hasDeletedHome();
        long goal = isDeleted ? DRAINED : image.routesVersion();
        if (passed.getOrDefault(partition, 0L) >= goal) {
            return CompletableFuture.completedFuture(null);
        }
        GetRelayNeedsRequest request = GetRelayNeedsRequest.newBuilder()
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .setMetadataVersion(isDeleted ? image.version() : 0)
                .build();
        return node.forwarder()
                .run(
                        node.ownRequest().withDeadline(ANSWER_PATIENCE),
                        partition,
                        () -> needsHere(request),
                        leader -> RelayDrainServiceGrpc.newFutureStub(leader).getRelayNeeds(request))
                .orTimeout(ANSWER_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(needs -> passed.put(
                        partition, needs.hasRoutesVersion() ? Math.min(goal, needs.getRoutesVersion()) : goal))
                .exceptionally(failure -> {
                    LOG.debug("cannot ask the relay of {} yet: {}", partition, failure.getMessage());
                    return null;
                });
    }

    private CompletableFuture<GetRelayNeedsResponse> needsHere(GetRelayNeedsRequest request) {
        if (state.image().version() < request.getMetadataVersion()) {
            throw state.lacksMetadata("does not know of the deletion yet", Duration.ofMillis(50));
        }
        PartitionReplica replica =
                state.requireReplica(GroupId.ofPartition(request.getTopicId(), request.getPartition()));
        return replica.quietBarrier()
                .thenApplyAsync(
                        ok -> {
                            GetRelayNeedsResponse.Builder needs = GetRelayNeedsResponse.newBuilder();
                            replica.relay().routesVersion().ifPresent(needs::setRoutesVersion);
                            return needs.build();
                        },
                        node.executor());
    }

    private CompletableFuture<?> forgetUnused(MetadataImage image, List<TopicRow> topics) {
        RelayDrainsCommand.Builder command = RelayDrainsCommand.newBuilder();
        RemovedRoutes routes = image.removedRoutes();
        long unused = routes.version();
        for (TopicRow topic : topics) {
            long version = EachPartition.of(topic)
                    .mapToLong(partition -> passed.getOrDefault(partition, 0L))
                    .min()
                    .orElseThrow();
            if (version == DRAINED) {
                command.addDrainedTopicIds(topic.getTopicId());
            }
            unused = Math.min(unused, version);
        }
        if (command.getDrainedTopicIdsCount() == 0
                && routes.after(unused).size() == routes.all().size()) {
            return CompletableFuture.completedFuture(null);
        }
        return node.metadata()
                .submit(
                        MetadataCommand.newBuilder()
                                .setRelayDrains(command.setUnusedRoutesVersion(unused))
                                .build(),
                        COMMAND_PATIENCE);
    }

    @Override
    public void close() {
        rounds.close();
    }
}
