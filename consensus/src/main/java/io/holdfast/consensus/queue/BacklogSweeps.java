package io.holdfast.consensus.queue;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a {@link BacklogSweep} for each group of a partition that needs one, at its leader, and decides when it runs. Any thread. */
public final class BacklogSweeps {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogSweeps.class);
    /** A hibernated partition is activated this long before it makes a dead letter. */
    private static final long WAKE_AHEAD_MS = 2_500;
    /** A partition that makes one within this time does not hibernate. */
    private static final long SOON_MS = 5_000;

    private final QueuePartition partition;
    private final QueueCoordinator coordinator;
    private final RecordCache.View records;
    private final QueueResources resources;
    private final Map<Long, BacklogSweep> sweeps = new ConcurrentHashMap<>();
    private final Map<Long, BacklogSweep> draining = new ConcurrentHashMap<>();

    BacklogSweeps(
            QueuePartition partition,
            QueueCoordinator coordinator,
            RecordCache.View records,
            QueueResources resources) {
        this.partition = partition;
        this.coordinator = coordinator;
        this.records = records;
        this.resources = resources;
    }

    BacklogSweep of(long groupId, QueuePolicy policy) {
        return sweeps.compute(
                groupId,
                (id, sweep) -> sweep != null && sweep.isFor(policy)
                        ? sweep
                        : new BacklogSweep(
                                partition,
                                coordinator,
                                records,
                                resources.executor(),
                                groupId,
                                policy,
                                TimeToLive.NEVER));
    }

    /** Makes dead letters of some records that had expired or overflowed when their group was deleted. Completes with true if none is left. */
    public CompletableFuture<Boolean> drain(long groupId, QueuePolicy policy, long deletedMs) {
        if (!policy.backlog().keepsDropped()) {
            return CompletableFuture.completedFuture(true);
        }
        BacklogSweep sweep = draining.computeIfAbsent(
                groupId,
                id -> new BacklogSweep(
                        partition, coordinator, records, resources.executor(), groupId, policy, deletedMs));
        return sweep.request().thenApply(ok -> sweep.isComplete());
    }

    /** Completes when the group's time to live and limits have been applied to the records that exist now, or that has failed. */
    public CompletableFuture<Void> whenSwept(long groupId) {
        QueuePolicy policy = resources.policies().of(groupId);
        return policy == null || !policy.backlog().isSwept()
                ? CompletableFuture.completedFuture(null)
                : run(of(groupId, policy));
    }

    private CompletableFuture<Void> run(BacklogSweep sweep) {
        return sweep.request().exceptionally(failure -> {
            LOG.debug("could not sweep a queue group of {} yet: {}", partition.group(), failure.getMessage());
            return null;
        });
    }

    /**
     * Starts the sweeps that are due, and activates the partition if a record is about to become a dead letter. Call it once per
     * second, and more often if a group is {@linkplain BacklogPolicy#isUrgent urgent}.
     *
     * @param groupIds all groups of the topic that {@linkplain BacklogPolicy#isSwept need it}; none if another replica leads
     */
    public void watch(Collection<Long> groupIds) {
        sweeps.keySet().retainAll(groupIds);
        draining.keySet().removeIf(resources.policies()::isDeleted);
        long nowMs = partition.nowMs();
        for (long groupId : groupIds) {
            QueuePolicy policy = resources.policies().of(groupId);
            BacklogSweep sweep = policy == null ? null : of(groupId, policy);
            if (sweep != null && sweep.isDue(nowMs)) {
                run(sweep);
            } else if (sweep != null && sweep.nextLetterMs() < nowMs + WAKE_AHEAD_MS && !partition.leads()) {
                partition.whenActive();
            }
        }
    }

    /** Whether a record becomes a dead letter soon. */
    boolean isActive() {
        for (BacklogSweep sweep : sweeps.values()) {
            if (sweep.nextLetterMs() < partition.nowMs() + SOON_MS) {
                return true;
            }
        }
        return false;
    }

    /** Forgets what was read for a group, because settled records are ready again. */
    void restart(long groupId) {
        sweeps.remove(groupId);
    }
}
