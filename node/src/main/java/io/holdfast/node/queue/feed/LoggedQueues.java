package io.holdfast.node.queue.feed;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.QueueGroups;
import io.holdfast.consensus.queue.MemberSelection;
import io.holdfast.internal.v1.ChangeInclusionRequest;
import io.holdfast.internal.v1.CountQueueRequest;
import io.holdfast.internal.v1.FeedTerms;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.PurgePartitionRequest;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.internal.v1.RollCallRequest;
import io.holdfast.internal.v1.RollCallResponse;
import io.holdfast.internal.v1.SealQueueRequest;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.PartitionTerms;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.message.QueueReader;
import io.holdfast.node.message.QuorumQueues;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.queue.LocalQueues;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.Start;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Consumes from logged queues, which are queue groups, for AMQP, STOMP and MQTT. Any thread; no method blocks. */
public final class LoggedQueues implements QueueReader, AutoCloseable {
    private static final long SWEEP_MS = 100;
    private static final long TICK_MS = 1_000;
    private static final long CLOSE_MS = 1_000;
    private static final int FEEDS_PER_GROUP_MAX = 1_000;
    private static final long LINGER_WITH_TERMS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** An idle feed stays for so long, so that a loop of gets needs no new one for each. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeContext node;
    private final ClusterState state;
    private final Timer timer;
    private final FeedCoordinators coordinators;
    private final LeaderCalls leaders;
    private final BoundGroups boundGroups;
    private final List<RepeatedTask> rounds;
    private final Runnable watcher = this::endDeleted;
    private final AtomicLong feedNumbers = new AtomicLong();

    private final Map<FeedKey, Wanted> feeds = new ConcurrentHashMap<>();

    private volatile QueueGroups checkedGroups;

    /** @param number 0 for a feed that consumers share */
    private record FeedKey(long groupId, FeedTerms terms, long number) {
        boolean isPlain() {
            return terms.equals(FeedTerms.getDefaultInstance());
        }
    }

    private record Wanted(Feed feed, long lastNanos) {}

    /** @param deleteQueue deletes the declared queue of a group, and never fails */
    public LoggedQueues(
            NodeContext node, LocalQueues queues, ApiCalls api, Function<GroupRow, CompletableFuture<?>> deleteQueue) {
        this.node = node;
        state = node.state();
        timer = Timer.of(node.timer(), node.executor());
        FeedFailureDetector gone = new FeedFailureDetector(state, timer::nanoTime);
        coordinators = new FeedCoordinators(node, queues, gone, this::rollCall, deleteQueue);
        leaders = new LeaderCalls(node, coordinators, queues);
        boundGroups = new BoundGroups(state, api, this);
        queues.fenceSeeksWith(coordinators::fenced);
        node.api().addInternal(coordinators.service());
        checkedGroups = state.image().groups();
        state.watch(watcher);
        rounds = List.of(
                new RepeatedTask(gone::sweep, gone::hasWork, SWEEP_MS, node.executor(), node.timer()),
                new RepeatedTask(this::tick, TICK_MS, node.executor(), node.timer()));
    }

    /** Must complete before {@link #consume}, if the options have {@link PartitionTerms}. */
    public CompletableFuture<?> prepare(RequestContext context, DeclaredQueue queue, ConsumerOptions options) {
        PartitionTerms bound = options.bound();
        return bound == null ? CompletableFuture.completedFuture(null) : boundGroups.prepare(context, queue, bound);
    }

    public CompletableFuture<QueueConsumer> consume(
            DeclaredQueue queue, ConsumerOptions options, MessageReceiver receiver, ConsumerConnection connection) {
        return FutureFailures.caught(() -> {
            QueueName name = name(queue);
            if (!options.selector().isAll()) {
                MemberSelection.checkPossible(group(queue).getConfig());
            }
            return new MovableConsumer(
                            (isSticky, asked, to) ->
                                    feed(queue, terms(asked, isSticky)).consume(name, asked, to, connection),
                            name.hasQuorumRules() ? QuorumQueues.effective(options, name.name()) : options,
                            receiver)
                    .start();
        });
    }

    private static FeedTerms terms(ConsumerOptions options, boolean isSticky) {
        FeedTerms.Builder terms = FeedTerms.newBuilder()
                .setSelector(options.selector().text())
                .setSticky(isSticky)
                .setDominant(options.isDominant());
        PartitionTerms bound = options.bound();
        if (bound != null) {
            terms.getBoundBuilder()
                    .setPartition(bound.partition())
                    .setOrder(bound.order())
                    .setSortKey(bound.sortKey());
        }
        return terms.build();
    }

    /** Accepts delivered records, whoever holds them. */
    public CompletableFuture<Void> accept(
            RequestContext context, DeclaredQueue queue, int partition, List<Long> offsets, boolean isCumulative) {
        return boundGroups.accept(context, queue, partition, offsets, isCumulative);
    }

    /** Starts the group in a partition that it excludes. */
    public CompletableFuture<?> include(RequestContext context, DeclaredQueue queue, int partition, Start from) {
        check(context, "CreateQueueGroup", Action.ACTION_CREATE, queue);
        return about(
                queue,
                leaders.changeInclusion(
                        inclusion(queue, partition).setIncludeFrom(from).build()));
    }

    /** Ends the group in a partition that has at most so many consumers. */
    public CompletableFuture<?> exclude(RequestContext context, DeclaredQueue queue, int partition, int consumersMax) {
        check(context, "DeleteQueueGroup", Action.ACTION_DELETE, queue);
        return about(
                queue,
                leaders.changeInclusion(inclusion(queue, partition)
                        .setExcludeWithConsumers(consumersMax)
                        .build()));
    }

    private void check(RequestContext context, String call, Action action, DeclaredQueue queue) {
        Need topic = Need.topic(Action.ACTION_CONSUME, queue.getLogged().getTopic());
        node.access()
                .check(
                        context,
                        call,
                        List.of(topic, Need.group(action, queue.getLogged().getGroup(), topic)));
    }

    private static ChangeInclusionRequest.Builder inclusion(DeclaredQueue queue, int partition) {
        return ChangeInclusionRequest.newBuilder()
                .setGroupId(queue.getLogged().getGroupId())
                .setPartition(partition);
    }

    /** Takes one message, and sees each that was stored before the call. The count is that of the message's partition. */
    public CompletableFuture<Optional<Feed.GetResult>> get(DeclaredQueue queue, ConsumerConnection connection) {
        return FutureFailures.caught(
                () -> feed(queue, FeedTerms.getDefaultInstance()).get(name(queue), connection));
    }

    @Override
    public CompletableFuture<QueueCounts> counts(RequestContext context, DeclaredQueue queue, boolean isUse) {
        return inEachPartition(
                        queue,
                        (groupId, partition) -> leaders.count(CountQueueRequest.newBuilder()
                                .setGroupId(groupId)
                                .setPartition(partition)
                                .setIsUse(isUse)
                                .build()))
                .thenApply(parts -> parts.get(0).toBuilder()
                        .setConsumers(parts.stream()
                                .mapToInt(QueueCounts::getConsumers)
                                .max()
                                .orElse(0))
                        .setReady(
                                parts.stream().mapToLong(QueueCounts::getReady).sum())
                        .setHeld(parts.stream().mapToLong(QueueCounts::getHeld).sum())
                        .build());
    }

    /** Seals the queue if it has not been used for so long. Completes with the time that it has left, which is positive if it stays. */
    public CompletableFuture<Duration> expire(DeclaredQueue queue, Duration after) {
        return unusedFor(queue).thenCompose(unused -> {
            if (unused.compareTo(after) < 0) {
                return CompletableFuture.completedFuture(after.minus(unused));
            }
            return seal(queue, SealQueueRequest.newBuilder().setUnusedMs(after.toMillis()))
                    .thenApply(isSealed -> isSealed ? Duration.ZERO : after);
        });
    }

    /** For how long the queue has had no consumer and no other use. */
    private CompletableFuture<Duration> unusedFor(DeclaredQueue queue) {
        return FutureFailures.caught(() -> leaders.count(CountQueueRequest.newBuilder()
                        .setGroupId(group(queue).getGroupId())
                        .setOnlyUse(true)
                        .build()))
                .thenApply(counts ->
                        Duration.ofNanos(counts.getConsumers() > 0 ? 0 : Durations.toNanos(counts.getUnusedFor())));
    }

    /** A seal covers the consumers, and the records of the first partition. No entry can seal several partitions together. */
    @Override
    public CompletableFuture<Boolean> closeIf(
            RequestContext context, DeclaredQueue queue, boolean isUnused, boolean isEmpty) {
        MetadataImage image = state.image();
        boolean hasOnePartition = image.partition(queue.getLogged().getTopicId(), 1) == null;
        if (isEmpty && !hasOnePartition && queue.getLogged().getOwnsTopic()) {
            return CompletableFuture.failedFuture(
                    Refusal.invalid("stop the publishers, and delete the queue without if-empty: its topic has"
                            + " several partitions, so a message could arrive between the check and the deletion"));
        }
        SealQueueRequest.Builder request = SealQueueRequest.newBuilder().setIfEmpty(isEmpty);
        if (isUnused) {
            request.setUnusedMs(0);
        }
        if (!isEmpty || hasOnePartition) {
            return seal(queue, request);
        }
        return holdIfEmpty(queue)
                .thenCompose(isHeld ->
                        isHeld ? seal(queue, request.clearIfEmpty()) : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> seal(DeclaredQueue queue, SealQueueRequest.Builder request) {
        return about(
                queue,
                leaders.seal(request.setGroupId(queue.getLogged().getGroupId()).build()));
    }

    /** A topic that outlives the queue keeps its records, and stays open. */
    private CompletableFuture<Boolean> holdIfEmpty(DeclaredQueue queue) {
        return inEachPartition(
                        queue,
                        (groupId, partition) -> leaders.count(CountQueueRequest.newBuilder()
                                .setGroupId(groupId)
                                .setPartition(partition)
                                .setClosesIfEmpty(queue.getLogged().getOwnsTopic())
                                .build()))
                .thenApply(parts -> parts.stream().allMatch(counts -> counts.getReady() == 0));
    }

    @Override
    public CompletableFuture<Long> purge(RequestContext context, DeclaredQueue queue) {
        QueuePurge purge = QueuePurge.newBuilder()
                .setPurgeId(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .setBeforeOffset(Long.MAX_VALUE)
                .setSparesLeased(true)
                .build();
        return inEachPartition(
                        queue,
                        (groupId, partition) -> leaders.purge(PurgePartitionRequest.newBuilder()
                                .setGroupId(groupId)
                                .setPartition(partition)
                                .setPurge(purge)
                                .build()))
                .thenApply(parts -> parts.stream().mapToLong(Long::longValue).sum());
    }

    private <T> CompletableFuture<List<T>> inEachPartition(
            DeclaredQueue queue, BiFunction<Long, Integer, CompletableFuture<T>> call) {
        return about(queue, FutureFailures.caught(() -> {
            GroupRow group = group(queue);
            return GrpcFutures.all(IntStream.range(0, state.topic(group).getAssignmentsCount())
                    .mapToObj(partition -> call.apply(group.getGroupId(), partition))
                    .toList());
        }));
    }

    private static <T> CompletableFuture<T> about(DeclaredQueue queue, CompletableFuture<T> call) {
        return call.exceptionally(failure -> {
            Refusal refusal = Errors.refusal(failure);
            throw switch (refusal.reason()) {
                case ERROR_REASON_GROUP_NOT_FOUND, ERROR_REASON_TOPIC_DELETED ->
                    deleted(queue.getDeclaration().getName());
                default -> refusal;
            };
        });
    }

    private QueueName name(DeclaredQueue queue) {
        GroupRow group = group(queue);
        return new QueueName(
                queue.getDeclaration().getName(),
                state.image().namespaces().queueOf(group) != null,
                QuorumQueues.holdFor(group.getConfig()));
    }

    private GroupRow group(DeclaredQueue queue) {
        GroupRow group = state.image().groups().get(queue.getLogged().getGroupId());
        if (group == null) {
            state.checkLoaded();
            throw deleted(queue.getDeclaration().getName());
        }
        return group;
    }

    private static Refusal deleted(String queue) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND, "declare queue '" + queue + "' again: it was deleted");
    }

    // ---- the feeds

    private Feed feed(DeclaredQueue queue, FeedTerms terms) {
        GroupRow group = group(queue);
        FeedKey key = new FeedKey(
                group.getGroupId(),
                terms,
                terms.getSticky() || terms.getDominant() || terms.hasBound() ? feedNumbers.incrementAndGet() : 0);
        if (!key.isPlain()
                && !feeds.containsKey(key)
                && feeds.size() >= FEEDS_PER_GROUP_MAX
                && feeds.keySet().stream()
                                .filter(other -> other.groupId == key.groupId
                                        && other.terms.getBound().getPartition()
                                                == terms.getBound().getPartition())
                                .count()
                        >= FEEDS_PER_GROUP_MAX) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "use fewer consumers: on one node, a queue can have " + FEEDS_PER_GROUP_MAX
                            + " that have different selectors or sticky keys, are exclusive, or read one partition");
        }
        return feeds.compute(
                        key,
                        (id, known) -> new Wanted(known == null ? newFeed(group, terms) : known.feed, timer.nanoTime()))
                .feed;
    }

    private Feed newFeed(GroupRow group, FeedTerms terms) {
        FeedName name = new FeedName(state.nodeId(), state.processes().own(), feedNumbers.incrementAndGet());
        return new Feed(
                group.getGroupId(),
                groupSettings(group, state.topic(group)),
                name.member(),
                terms,
                leaders,
                new FeedExecutor(node.executor(), timer));
    }

    private static Feed.GroupSettings groupSettings(GroupRow group, TopicRow topic) {
        return Feed.GroupSettings.of(topic.getAssignmentsCount(), group.getConfig());
    }

    private RollCallResponse rollCall(RollCallRequest request) {
        RollCallResponse.Builder answer = RollCallResponse.newBuilder();
        feeds.forEach((key, wanted) -> {
            if (key.groupId == request.getGroupId() && key.isPlain()) {
                answer.mergeFrom(wanted.feed.rollCall(request.getPartition()));
            } else if (key.groupId == request.getGroupId()) {
                answer.addOthers(wanted.feed.rollCall(request.getPartition()));
            }
        });
        return answer.build();
    }

    private void tick() {
        coordinators.tick();
        feeds.forEach((id, wanted) -> {
            MetadataImage image = state.image();
            GroupRow group = image.groups().get(id.groupId);
            TopicRow topic = group == null ? null : image.topic(group.getTopicId());
            if (group == null || topic == null) {
                end(id, LoggedQueues::deleted);
            } else {
                wanted.feed.checkOrder(group.getConfig().getOrder());
                wanted.feed.tick(groupSettings(group, topic), () -> {
                    if (timer.nanoTime() - wanted.lastNanos > (id.isPlain() ? LINGER_NANOS : LINGER_WITH_TERMS_NANOS)) {
                        feeds.remove(id, wanted);
                    }
                });
            }
        });
    }

    private void endDeleted() {
        QueueGroups groups = state.image().groups();
        if (groups != checkedGroups) {
            checkedGroups = groups;
            feeds.keySet().stream()
                    .filter(id -> state.image().groups().get(id.groupId) == null)
                    .forEach(id -> end(id, LoggedQueues::deleted));
        }
    }

    private void end(FeedKey id, Function<String, Refusal> cause) {
        Wanted removed = feeds.remove(id);
        if (removed != null) {
            removed.feed.end(cause);
        }
    }

    /** Gives the last settlements a moment, because the messages of those that are lost come again. */
    @Override
    public void close() {
        state.unwatch(watcher);
        rounds.forEach(RepeatedTask::close);
        CompletableFuture.allOf(feeds.values().stream()
                        .map(wanted -> wanted.feed.synced())
                        .toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, CLOSE_MS, TimeUnit.MILLISECONDS)
                .join();
        Refusal stopping =
                Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "connect to another node: this one is stopping");
        feeds.keySet().forEach(id -> end(id, queue -> stopping));
    }
}
