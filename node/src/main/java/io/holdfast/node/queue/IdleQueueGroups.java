package io.holdfast.node.queue;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.QueueGroups;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.metadata.Tenure;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RunningTime;
import io.holdfast.v1.QueueGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the consumers of streams that nobody has used for their {@code idle_max}, and ephemeral groups without consumers. Their leader
 * counts the time within its {@link Tenure}. Any thread.
 */
public final class IdleQueueGroups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IdleQueueGroups.class);
    private static final long TICK_MS = 100;

    /** Members need a moment to find a new leader, and are away between two polls. */
    private static final long IDLE_MS_MIN = 500;

    /** An ephemeral group ends with its last consumer. This is for a leader that has not seen it leave. */
    private static final long EPHEMERAL_IDLE_MS = 30_000;

    /** Many groups can expire at once. Their deletions must leave room for the other changes of the metadata. */
    private static final int DELETIONS_MAX = 64;

    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(5);

    private final NodeContext node;
    private final QueueGroupDirectory directory;
    private final Map<Long, Use> uses = new ConcurrentHashMap<>();
    private final Set<Long> deleting = ConcurrentHashMap.newKeySet();
    private final RunningTime time = new RunningTime(System::nanoTime);
    private final RepeatedTask ticks;
    private volatile Consumer<QueueGroup> onExpired = group -> {};
    private volatile QueueGroups known = QueueGroups.EMPTY;
    private volatile List<GroupRow> expiring = List.of();

    private record Use(AtomicLong idleMs, AtomicInteger waiting, Tenure tenure) {}

    IdleQueueGroups(NodeContext node, QueueGroupDirectory directory) {
        this.node = node;
        this.directory = directory;
        ticks = new RepeatedTask(
                this::tick,
                () -> !expiring.isEmpty() || known != node.state().image().groups(),
                TICK_MS,
                node.executor(),
                node.timer());
    }

    /** The listener of the leader learns of each group that ends unused. */
    public void onExpired(Consumer<QueueGroup> only) {
        onExpired = only;
    }

    private Use of(GroupRow group) {
        return uses.computeIfAbsent(
                group.getGroupId(), id -> new Use(new AtomicLong(), new AtomicInteger(), new Tenure()));
    }

    private static boolean isWatched(GroupRow group) {
        return group.getConfig().hasStreamConsumer() || group.getConfig().getEphemeral();
    }

    static boolean expires(GroupRow group) {
        return group.getConfig().getStreamConsumer().hasIdleMax()
                || group.getConfig().getEphemeral();
    }

    /** @throws Refusal NOT_LEADER if another node must see the use. A barrier also passes at a node that has lost the election */
    public void usedAtLeader(GroupRow group, PartitionReplica replica) {
        if (expires(group)) {
            if (!node.state().leads(replica)) {
                throw replica.notLeader();
            }
            Tenure.checkNotStandingIn(node.state(), replica);
        }
        used(group);
    }

    public void used(GroupRow group) {
        if (isWatched(group)) {
            of(group).idleMs.set(0);
        }
    }

    /** A member waits for records until the future completes. */
    void waits(GroupRow group, CompletableFuture<?> wait) {
        if (isWatched(group)) {
            AtomicInteger waiting = of(group).waiting;
            waiting.incrementAndGet();
            wait.whenComplete((ok, failure) -> waiting.decrementAndGet());
        }
    }

    public int waiting(GroupRow group) {
        return of(group).waiting.get();
    }

    private void tick() {
        long lapMs = time.lapMs();
        long elapsedMs = expiring.isEmpty() ? 0 : lapMs;
        MetadataImage image = node.state().image();
        if (known != image.groups()) {
            known = image.groups();
            expiring = known.all().stream().filter(IdleQueueGroups::expires).toList();
            uses.keySet().removeIf(id -> id < known.nextId() && known.get(id) == null);
        }
        for (GroupRow group : expiring) {
            Use use = of(group);
            long idleMsMax = group.getConfig().getEphemeral()
                    ? EPHEMERAL_IDLE_MS
                    : Math.max(
                            IDLE_MS_MIN,
                            Durations.toMillis(
                                    group.getConfig().getStreamConsumer().getIdleMax()));
            if (use.waiting.get() > 0 || !canBeUsedHere(image, group)) {
                use.idleMs.set(0);
            } else if (idleMs(group, elapsedMs) > idleMsMax
                    && deleting.size() < DELETIONS_MAX
                    && deleting.add(group.getGroupId())) {
                deleteIf(group, () -> idleMs(group, 0) > idleMsMax).thenRun(() -> deleting.remove(group.getGroupId()));
            }
        }
    }

    /** Adds to the idle time. It starts again if another node may have seen a use. */
    private long idleMs(GroupRow group, long elapsedMs) {
        PartitionReplica replica = node.state().replica(GroupId.ofPartition(group.getTopicId(), 0));
        long tenure = replica == null ? Tenure.NONE : Tenure.of(node.state(), replica);
        Use use = of(group);
        return use.tenure.continues(tenure, () -> use.idleMs.set(0)) && tenure != Tenure.NONE
                ? use.idleMs.addAndGet(elapsedMs)
                : 0;
    }

    private boolean canBeUsedHere(MetadataImage image, GroupRow group) {
        PartitionReplica replica = node.state().replica(GroupId.ofPartition(group.getTopicId(), 0));
        return replica != null
                && !group.getConfig().getPaused()
                && node.state().leads(replica)
                && !node.state().isCutOff()
                && TopicRole.permits(image.topic(group.getTopicId()), TopicUse.EXPIRE);
    }

    public CompletableFuture<Void> delete(GroupRow group) {
        return deleteIf(group, () -> true);
    }

    /** A node that was cut off can be wrong about the group, and about its own role. */
    private CompletableFuture<Void> deleteIf(GroupRow group, BooleanSupplier isStillIdle) {
        RequestContext context = node.ownRequest().withDeadline(DELETION_TIMEOUT);
        return FutureFailures.caught(() -> {
                    PartitionReplica replica = node.state().requireReplica(GroupId.ofPartition(group.getTopicId(), 0));
                    Tenure.checkNotStandingIn(node.state(), replica);
                    return replica.quietBarrier();
                })
                .thenCompose(ok -> node.metadata().current(context.left()))
                .thenCompose(image -> group.equals(image.groups().get(group.getGroupId()))
                                && canBeUsedHere(image, group)
                                && waiting(group) == 0
                                && isStillIdle.getAsBoolean()
                        ? directory
                                .delete(context, group.getTopic(), group.getName())
                                .thenRun(() -> onExpired.accept(QueueGroupOperations.toApi(group)))
                        : CompletableFuture.<Void>completedFuture(null))
                .exceptionally(failure -> {
                    LOG.debug("cannot delete the idle group {} yet: {}", group.getName(), failure.getMessage());
                    return null;
                });
    }

    @Override
    public void close() {
        ticks.close();
    }
}
