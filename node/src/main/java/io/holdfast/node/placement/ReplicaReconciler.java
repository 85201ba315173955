package io.holdfast.node.placement;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.producer.ReplicaProducers;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.replica.BusyReplicas;
import io.holdfast.node.replica.Hibernation;
import io.holdfast.node.replica.LocalReplicas;
import io.holdfast.node.replica.WantedGroup;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node's Raft groups match the metadata. Each pass compares the current with the intended state and takes the next step. It can
 * therefore be interrupted at any point and run again.
 *
 * <p>Besides opening and deleting replicas, it changes the members of the groups that this node leads. In this way replicas move, and a
 * node that lost its data and returned with a new incarnation replaces its former self. One thread; other threads do the blocking work.
 */
public final class ReplicaReconciler implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReconciler.class);
    private static final long TICK_MS = 500;
    private static final int HIBERNATED_TICKS = 10;
    /** With more replicas, a change of the metadata only adds those of new topics at once. The rest waits for the next tick. */
    private static final int REPLICAS_PER_CHANGE_MAX = 500;

    private static final Duration CURRENT_PATIENCE = Duration.ofSeconds(5);

    private final LocalReplicas replicas;
    private final Hibernation hibernation;
    private final MetadataReplica metadataReplica;
    private final MetadataClient metadata;
    private final Controller controller;
    private final MemberChanges members;
    private final ClusterState state;
    private final NodeConfig config;
    private final Executor openers;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean queued = new AtomicBoolean();
    private final BusyReplicas busy = new BusyReplicas();
    private final CheckpointSchedule checkpoints;
    private final LeaderSpread leaders;
    private final PartitionSplits splits;
    private final ReplicaDeletions deletions;
    private @Nullable MetadataImage passed;
    private @Nullable MetadataImage upkept;
    private int upkeeps;
    /** The replicas of topics with lower ids were added, or are left to a full pass. */
    private long nextTopicId;

    private volatile @Nullable ScheduledFuture<?> ticks;
    private final Runnable watcher = this::trigger;

    /**
     * @param openers threads that close replicas that are no longer assigned to this node
     * @param deleters threads that delete the replicas of deleted topics, and verify a replica before its others are deleted
     * @param thread a single thread that runs all passes
     */
    public ReplicaReconciler(
            Hibernation hibernation,
            MetadataReplica replica,
            MetadataClient metadata,
            NodeRow self,
            ClusterState state,
            NodeConfig config,
            Executor openers,
            Executor deleters,
            ScheduledExecutorService thread) {
        this.replicas = hibernation.replicas();
        this.hibernation = hibernation;
        this.metadataReplica = replica;
        this.metadata = metadata;
        this.members = new MemberChanges(MetadataImage.peer(self), metadata, state, deleters);
        this.controller = new Controller(
                replica,
                metadata,
                members,
                state,
                self,
                config.nodeDeadAfter(),
                config.upgradeAfter(),
                System::nanoTime);
        this.state = state;
        this.config = config;
        this.openers = openers;
        this.thread = thread;
        this.checkpoints = new CheckpointSchedule(config.checkpointInterval().toMillis());
        this.leaders = new LeaderSpread(state.nodeId(), replicas::shareLog);
        this.splits = new PartitionSplits(state, metadata);
        this.deletions = new ReplicaDeletions(replicas, deleters);
    }

    /** Starts the regular passes. */
    public void start() {
        state.watch(watcher);
        ticks = thread.scheduleWithFixedDelay(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void trigger() {
        if (queued.compareAndSet(false, true)) {
            try {
                thread.execute(() -> {
                    queued.set(false);
                    guarded(state.replicas().size() > REPLICAS_PER_CHANGE_MAX ? this::addNewTopics : this::pass);
                });
            } catch (RejectedExecutionException e) {
                LOG.debug("stopping; no further pass");
            }
        }
    }

    private void tick() {
        guarded(this::pass);
        guarded(() -> controller.tick(state.image()));
        guarded(this::upkeep);
        guarded(() -> splits.keep(state.image()));
    }

    private static void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.error("reconciliation failed and will be repeated", e);
        }
    }

    private void addNewTopics() {
        MetadataImage image = state.image();
        // Ids can jump, and start with a time.
        for (long id = Math.max(nextTopicId, image.nextTopicId() - REPLICAS_PER_CHANGE_MAX);
                id < image.nextTopicId();
                id++) {
            TopicRow topic = image.topicIncludingDeleted(id);
            for (int p = 0; topic != null && p < topic.getAssignmentsCount(); p++) {
                GroupId group = MetadataImage.group(topic, p);
                if (topic.getAssignments(p).getReplicaNodesList().contains(state.nodeId())
                        && state.replica(group) == null
                        && !busy.isBusy(group)) {
                    add(image, topic, p);
                }
            }
        }
        nextTopicId = image.nextTopicId();
    }

    private void pass() {
        MetadataImage image = state.image();
        if (!isNews(image, passed)) {
            return;
        }
        boolean complete = true;
        Set<GroupId> wanted = new HashSet<>();
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                if (topic.getAssignments(p).getReplicaNodesList().contains(state.nodeId())) {
                    GroupId group = MetadataImage.group(topic, p);
                    wanted.add(group);
                    PartitionReplica replica = state.replica(group);
                    if (replica == null) {
                        // The files of a replica that was left behind may still be being deleted.
                        complete &= !busy.isBusy(group) && add(image, topic, p);
                    } else if (replicas.isLeftBehind(replica)) {
                        complete = false; // until it is deleted, and a new one is added
                        replaceLeftBehind(replica);
                    }
                } else if (isFounder(topic.getAssignments(p)) && state.replica(MetadataImage.group(topic, p)) == null) {
                    // The node leaves a group that it has never opened. With old metadata, it may have left already.
                    complete &=
                            !state.isLoading() && !busy.isBusy(MetadataImage.group(topic, p)) && add(image, topic, p);
                }
            }
        }
        for (Map.Entry<GroupId, PartitionReplica> here :
                List.copyOf(state.replicas().entrySet())) {
            GroupId group = here.getKey();
            // If the image is older than the topic, the topic is missing although it was not deleted.
            if (wanted.contains(group) || group.topicId() >= image.nextTopicId()) {
                continue;
            }
            if (image.topicIncludingDeleted(group.topicId()) == null) {
                forget(group);
                deletions.add(here.getValue());
            } else if (!image.needs(group, state.nodeId())) {
                complete = false; // until the replica is deleted
                retire(here.getValue());
            }
        }
        passed = complete ? image : null;
    }

    private boolean isFounder(PartitionAssignment partition) {
        return partition.getFoundersList().stream()
                .anyMatch(founder -> founder.getNodeId() == state.nodeId() && !founder.getLeft());
    }

    /** Temporary queues and bindings change often, and move no replica. */
    private static boolean isNews(MetadataImage image, @Nullable MetadataImage known) {
        return known == null || !image.placesReplicasLike(known);
    }

    private void forget(GroupId group) {
        checkpoints.forget(group);
        members.forget(group);
    }

    /** Deletes a replica that has moved to another node, after the other members have confirmed the change. */
    private void retire(PartitionReplica replica) {
        forget(replica.group().group());
        apart(replica, () -> {
            replicas.retire(replica, () -> !currentImage().needs(replica.group().group(), state.nodeId()));
            trigger();
        });
    }

    /** After a start, the image can be older than the replica's change of the engine. */
    private void replaceLeftBehind(PartitionReplica replica) {
        if (!state.isLoading()) {
            forget(replica.group().group());
            apart(
                    replica,
                    () -> replicas.retire(replica, () -> {
                        currentImage();
                        return replicas.isLeftBehind(replica);
                    }));
        }
    }

    /** Runs work that may block on another thread; only one task per replica at a time. */
    private void apart(PartitionReplica replica, Runnable work) {
        GroupId group = replica.group().group();
        if (!busy.begin(group, System.nanoTime())) {
            return;
        }
        try {
            openers.execute(() -> {
                try {
                    work.run();
                } finally {
                    busy.end(group);
                }
            });
        } catch (RejectedExecutionException e) {
            busy.end(group);
            LOG.debug("stopping");
        }
    }

    /** The metadata with everything that was decided before this call. */
    private MetadataImage currentImage() {
        MetadataImage image = metadata.current(CURRENT_PATIENCE).join();
        state.publish(image);
        return image;
    }

    private boolean add(MetadataImage image, TopicRow topic, int partition) {
        try {
            replicas.add(image, topic, partition);
            return true;
        } catch (IOException e) {
            LOG.error("cannot add the replica of {}/{}: {}", topic.getName(), partition, e.getMessage());
            return false;
        }
    }

    // ---- maintenance of replicas

    private void upkeep() {
        MetadataImage image = state.image();
        // Hibernated replicas rarely change by themselves, so not every round checks them.
        boolean everyone = isNews(image, upkept) || upkeeps++ % HIBERNATED_TICKS == 0;
        upkept = image;
        checkpoints.beginRound(nowMs(), state.space().isNearlyFull(state.nodeId()));
        state.replicas().forEach((group, replica) -> {
            if ((!replica.isOpen() && !everyone) || deletions.isPending(replica)) {
                return;
            }
            if (replica.hasStopped() && image.needs(group, state.nodeId())) {
                apart(replica, () -> replicas.revive(replica));
                return;
            }
            WantedGroup wanted = WantedGroup.of(image, group);
            if (replica.isOpen()) {
                members.keep(replica, image, wanted);
                housekeepIfDue(group, replica);
            }
            hibernation.checks().watch(replica, wanted);
        });
        checkpointMetadataIfDue();
        members.flush();
        hibernation.checks().activateNeighbours();
        leaders.spread(image, state);
        String held = busy.report(System.nanoTime());
        if (!held.isEmpty()) {
            LOG.warn("{}", held);
        }
    }

    private void housekeepIfDue(GroupId group, PartitionReplica replica) {
        if (checkpoints.takesTurn(group, replica.log().bytesWritten(), nowMs())) {
            replica.component(ReplicaProducers.class)
                    .evict(
                            config.producers().idleExpiry().toMillis(),
                            config.producers().namedIdleExpiry().toMillis(),
                            config.producers().perPartitionMax());
            replica.group().checkpoint();
        } else if (checkpoints.holdsTooMuch(replica.changedBytes())) {
            replica.group().checkpoint();
        }
    }

    /** The metadata change rarely. Without this, damage of their log could cost a single node all changes since its last stop. */
    private void checkpointMetadataIfDue() {
        if (!metadataReplica.isDamaged()
                && metadataReplica.appliedAfterCheckpoint() != null
                && checkpoints.takesTurn(GroupId.METADATA, 0, nowMs())) {
            metadataReplica.group().checkpoint();
        }
    }

    private static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    @Override
    public void close() {
        state.unwatch(watcher);
        ScheduledFuture<?> running = ticks;
        if (running != null) {
            running.cancel(false);
        }
        deletions.close();
    }
}
