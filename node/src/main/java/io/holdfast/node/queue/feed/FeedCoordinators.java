package io.holdfast.node.queue.feed;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.NonExpiringLeases;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.AttendRequest;
import io.holdfast.internal.v1.AttendResponse;
import io.holdfast.internal.v1.ChangeInclusionRequest;
import io.holdfast.internal.v1.ChangeInclusionResponse;
import io.holdfast.internal.v1.CountQueueRequest;
import io.holdfast.internal.v1.CountQueueResponse;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.QueueFeedServiceGrpc;
import io.holdfast.internal.v1.RollCallRequest;
import io.holdfast.internal.v1.RollCallResponse;
import io.holdfast.internal.v1.SealQueueRequest;
import io.holdfast.internal.v1.SealQueueResponse;
import io.holdfast.internal.v1.TakeRequest;
import io.holdfast.internal.v1.TakeResponse;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.Tenure;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.queue.LocalQueues;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.QueueCounts;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The feed coordinators of the partitions that this node leads. Any thread; a call at another partition fails with NOT_LEADER. */
final class FeedCoordinators {
    private static final Logger LOG = LoggerFactory.getLogger(FeedCoordinators.class);
    private static final Duration ROLL_CALL_TIMEOUT = Duration.ofSeconds(2);

    /** A node that has missed one ping may be there again. If it is not, deliveries wait so long. */
    private static final Duration SILENT_NODE_TIMEOUT = Duration.ofMillis(250);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeContext node;
    private final ClusterState state;
    private final LocalQueues queues;
    private final FeedFailureDetector gone;
    private final Function<RollCallRequest, RollCallResponse> ownFeeds;
    private final Function<GroupRow, CompletableFuture<?>> deleteQueue;
    private final Timer timer;
    private final Map<Place, FeedCoordinator> coordinators = new ConcurrentHashMap<>();
    /** Ids of the sealed groups that {@link #tick} is deleting. */
    private final Set<Long> deleting = ConcurrentHashMap.newKeySet();

    private record Place(long groupId, int partition) {}

    FeedCoordinators(
            NodeContext node,
            LocalQueues queues,
            FeedFailureDetector gone,
            Function<RollCallRequest, RollCallResponse> ownFeeds,
            Function<GroupRow, CompletableFuture<?>> deleteQueue) {
        this.node = node;
        this.state = node.state();
        this.queues = queues;
        this.gone = gone;
        this.ownFeeds = ownFeeds;
        this.deleteQueue = deleteQueue;
        timer = Timer.of(node.timer(), node.executor());
    }

    /** The operations that other nodes call. */
    ApiService service() {
        return ApiService.of(QueueFeedServiceGrpc.getServiceDescriptor())
                .unary(QueueFeedServiceGrpc.getAttendMethod(), (context, request) -> attend(request))
                .unary(QueueFeedServiceGrpc.getTakeMethod(), (context, request) -> take(request))
                .unary(QueueFeedServiceGrpc.getCountQueueMethod(), (context, request) -> count(request))
                .unary(QueueFeedServiceGrpc.getSealQueueMethod(), (context, request) -> seal(request))
                .unary(QueueFeedServiceGrpc.getChangeInclusionMethod(), (context, request) -> changeInclusion(request))
                .unary(
                        QueueFeedServiceGrpc.getRollCallMethod(),
                        (context, request) -> CompletableFuture.completedFuture(ownFeeds.apply(request)))
                .build();
    }

    CompletableFuture<AttendResponse> attend(AttendRequest request) {
        return coordinatorFor(request.getAttendance().getMember(), request.getGroupId(), request.getPartition())
                .attend(request);
    }

    CompletableFuture<TakeResponse> take(TakeRequest request) {
        return coordinatorFor(request.getMember(), request.getGroupId(), request.getPartition())
                .take(request)
                .thenApply(taken -> {
                    queues.countAcquired(taken.getRecordsCount());
                    return taken;
                });
    }

    CompletableFuture<CountQueueResponse> count(CountQueueRequest request) {
        FeedCoordinator coordinator = coordinator(request.getGroupId(), request.getPartition());
        return count(coordinator, request)
                .thenApply(counts ->
                        CountQueueResponse.newBuilder().setCounts(counts).build());
    }

    private CompletableFuture<QueueCounts> count(FeedCoordinator coordinator, CountQueueRequest request) {
        if (request.getClosesIfEmpty()) {
            return countAndClose(coordinator);
        }
        return request.getOnlyUse()
                ? coordinator.usage().use()
                : coordinator.usage().counts(request.getIsUse());
    }

    private CompletableFuture<QueueCounts> countAndClose(FeedCoordinator coordinator) {
        PartitionReplica replica = coordinator.replica();
        Runnable reopen = queues.closing().hold(replica.group().group());
        long stable = replica.stableOffset();
        long undecided = replica.highWatermark() - stable;
        return coordinator
                .usage()
                .counts(false)
                .thenApply(counts -> counts.toBuilder()
                        .setReady(counts.getReady() + undecided)
                        .build())
                .whenComplete((counts, failure) -> {
                    if (failure != null || counts.getReady() > 0) {
                        reopen.run();
                    }
                });
    }

    CompletableFuture<SealQueueResponse> seal(SealQueueRequest request) {
        return coordinator(request.getGroupId(), 0)
                .usage()
                .seal(request)
                .thenApply(isSealed ->
                        SealQueueResponse.newBuilder().setSealed(isSealed).build());
    }

    CompletableFuture<ChangeInclusionResponse> changeInclusion(ChangeInclusionRequest request) {
        return new InclusionChange(node, queues, coordinator(request.getGroupId(), request.getPartition()), request)
                .run();
    }

    CompletableFuture<Long> fenced(long groupId, int partition, Supplier<CompletableFuture<Long>> seek) {
        return coordinator(groupId, partition).fenced(seek);
    }

    private FeedCoordinator coordinatorFor(String member, long groupId, int partition) {
        FeedCoordinator coordinator = coordinator(groupId, partition);
        gone.called(coordinator.replica().group().group(), new NonExpiringLeases.Holder(groupId, member));
        return coordinator;
    }

    private FeedCoordinator coordinator(long groupId, int partition) {
        GroupRow group = state.queueGroup(groupId);
        PartitionReplica replica = queues.leader(group, partition);
        Place place = new Place(groupId, partition);
        FeedCoordinator known = coordinators.get(place);
        if (known != null && known.replica() == replica) {
            return known;
        }
        if (known != null && coordinators.remove(place, known)) {
            known.close();
        }
        return coordinators.computeIfAbsent(
                place,
                absent -> new FeedCoordinator(
                        groupId,
                        replica,
                        new Context(group, partition, replica),
                        new FeedExecutor(node.executor(), timer)));
    }

    /** Call it about once per second. */
    void tick() {
        coordinators.forEach((place, coordinator) -> {
            GroupId partition = coordinator.replica().group().group();
            // A partition that hibernates or wakes up has no ready leader for a moment, and keeps its coordinators.
            if (state.image().groups().get(place.groupId) != null
                    && state.replica(partition) == coordinator.replica()
                    && state.leader(partition) == state.nodeId()) {
                coordinator.tick();
            } else if (coordinators.remove(place, coordinator)) {
                coordinator.close();
            }
        });
        state.openReplicas().forEach(this::deleteSealed);
    }

    /** The node that has asked for a seal can fail before it deletes the queue. */
    private void deleteSealed(PartitionReplica replica) {
        try {
            GroupRow group = state.image().groups().get(replica.queues().sealedGroupId());
            if (group != null && state.leads(replica) && deleting.add(group.getGroupId())) {
                deleteQueue.apply(group).thenRun(() -> deleting.remove(group.getGroupId()));
            }
        } catch (Refusal closedMeanwhile) {
            // The next leader continues.
        }
    }

    private final class Context implements FeedCoordinator.Context {
        private final GroupRow first;
        private final int partition;
        private final PartitionReplica replica;
        /** Consumers can come and go while the gate refuses. Their attempts share one retry. */
        private final Runnable reportAgainLater =
                ThreadPools.coalescing(task -> timer.schedule(task, RETRY_NANOS), this::lastConsumerLeft);

        Context(GroupRow first, int partition, PartitionReplica replica) {
            this.first = first;
            this.partition = partition;
            this.replica = replica;
        }

        @Override
        public GroupRow group() {
            GroupRow current = state.image().groups().get(first.getGroupId());
            return current == null ? first : current;
        }

        @Override
        public CompletableFuture<Map<Integer, RollCallResponse>> rollCall() {
            RollCallRequest request = RollCallRequest.newBuilder()
                    .setGroupId(first.getGroupId())
                    .setPartition(partition)
                    .build();
            Map<Integer, RollCallResponse> answers = new ConcurrentHashMap<>();
            return CompletableFuture.allOf(state.image().nodes().keySet().stream()
                            .map(id -> ask(id, request).thenAccept(answer -> answers.put(id, answer)))
                            .toArray(CompletableFuture[]::new))
                    .handle((ok, someFailed) -> answers); // a feed that was missed attends within seconds
        }

        private CompletableFuture<RollCallResponse> ask(int id, RollCallRequest request) {
            return GrpcFutures.outsideRequest(() -> FutureFailures.caught(() -> node.forwarder()
                    .runOn(
                            node.ownRequest().withDeadline(state.isDown(id) ? SILENT_NODE_TIMEOUT : ROLL_CALL_TIMEOUT),
                            id,
                            () -> CompletableFuture.completedFuture(ownFeeds.apply(request)),
                            channel ->
                                    QueueFeedServiceGrpc.newFutureStub(channel).rollCall(request))));
        }

        @Override
        public boolean isGone(String member) {
            return gone.isGone(member);
        }

        @Override
        public void used() {
            queues.idle().used(first);
        }

        @Override
        public long tenure() {
            return Tenure.of(state, replica);
        }

        @Override
        public CompletableFuture<Void> releaseGone(ReplicaQueues ofPartition) {
            return gone.release(ofPartition);
        }

        /**
         * Checks first, which confirms that this node still leads: to a leader that is cut off, all other feeds seem to have gone. After a
         * failure, it tries again as long as this node leads.
         */
        @Override
        public CompletableFuture<?> lastConsumerLeft() {
            FeedCoordinator coordinator = coordinators.get(new Place(first.getGroupId(), partition));
            if (partition == 0 && coordinator != null && first.getConfig().getEphemeral()) {
                return coordinator
                        .usage()
                        .deleteIfUnused(() -> queues.idle().delete(group()))
                        .exceptionally(leftToItsTimeout -> null);
            }
            DeclaredQueue queue = state.image().namespaces().queueOf(first);
            if (partition != 0
                    || coordinator == null
                    || queue == null
                    || !queue.getDeclaration().getAutoDelete()) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Boolean> isUnused = FutureFailures.caught(() -> coordinator
                    .usage()
                    .seal(SealQueueRequest.newBuilder().setUnusedMs(0).build()));
            return isUnused.thenComposeAsync(this::deleteIf, node.executor()).exceptionally(failure -> {
                LOG.debug("could not report the last consumer of {} yet", first.getTopic(), failure);
                reportAgainLater.run();
                return null;
            });
        }

        private CompletableFuture<Void> deleteIf(boolean isUnused) {
            return isUnused ? deleteQueue.apply(group()).thenAccept(ok -> {}) : CompletableFuture.completedFuture(null);
        }
    }
}
