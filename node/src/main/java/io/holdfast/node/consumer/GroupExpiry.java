package io.holdfast.node.consumer;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.UnusedGroup;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.Tenure;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes abandoned groups in the shards that this node leads. A group for which a topic keeps records never expires. */
final class GroupExpiry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupExpiry.class);
    /** Shorter than the usual time to hibernate: a deletion that only woke its shard succeeds in the next round. */
    private static final long ROUND_MS = 10_000;

    private static final long WARNING_SECONDS = 3_600;

    private final ClusterState state;
    private final GroupShards shards;
    private final LocalShards local;
    private final OutsideMembers outside;
    private final Duration expiry;
    private final int crowdedFrom;
    private final Map<GroupId, IdleGroups> idle = new HashMap<>();
    private final RateLimiter warnings = RateLimiter.create(1.0 / WARNING_SECONDS);
    private final RepeatedTask rounds;

    GroupExpiry(NodeContext node, GroupShards shards, LocalShards local, OutsideMembers outside) {
        this.state = node.state();
        this.shards = shards;
        this.local = local;
        this.outside = outside;
        this.expiry = node.config().groupIdleExpiry();
        this.crowdedFrom = node.config().groupsPerShard() * 4 / 5;
        rounds = new RepeatedTask(this::round, ROUND_MS, node.executor(), node.timer());
    }

    private synchronized void round() {
        for (GroupId shard : shards.all()) {
            PartitionReplica replica = state.replica(shard);
            long tenure = tenure(shard);
            if (replica == null || !state.leads(replica) || tenure == Tenure.NONE) {
                idle.remove(shard); // another node knows whether a gateway has members
                continue;
            }
            try {
                expired(shard, replica, tenure).forEach(group -> delete(shard, group, tenure));
            } catch (Refusal e) {
                LOG.debug("cannot look for abandoned groups in {} now: {}", shard, e.message());
            }
        }
    }

    private long tenure(GroupId shard) {
        PartitionReplica replica = state.replica(shard);
        return replica == null ? Tenure.NONE : Tenure.of(state, replica);
    }

    private List<UnusedGroup> expired(GroupId shard, PartitionReplica replica, long tenure) {
        boolean isCrowded = replica.consumerGroups().size() >= crowdedFrom;
        if (expiry.isZero() && !isCrowded) {
            idle.remove(shard);
            return List.of();
        }
        if (isCrowded && warnings.tryAcquire()) {
            LOG.warn(
                    "delete unused consumer groups, set a shorter groups.idle-expiry, or raise groups.per-shard: a shard has {} groups,"
                            + " and refuses new ones when it is full",
                    replica.consumerGroups().size());
        }
        MetadataImage image = state.image();
        List<UnusedGroup> unused = replica.consumerGroups().unused().stream()
                .filter(group -> !outside.areIn(group.name()) && mayExpire(group, image))
                .toList();
        return idle.computeIfAbsent(shard, same -> new IdleGroups(expiry))
                .in(tenure)
                .expired(unused, group -> hasOffsets(group, image), isCrowded, System.nanoTime());
    }

    /** Not if a topic keeps records for the group. A topic that is newer than this node's metadata may do so. */
    static boolean mayExpire(UnusedGroup group, MetadataImage image) {
        return Sets.union(group.readTopicIds(), group.committedTopicIds()).stream()
                        .allMatch(id -> id < image.nextTopicId())
                && group.readTopicIds().stream()
                        .map(id -> image.topic(id))
                        .filter(Objects::nonNull)
                        .noneMatch(GroupAccess::keepsRecordsForGroups);
    }

    private static boolean hasOffsets(UnusedGroup group, MetadataImage image) {
        return group.committedTopicIds().stream().anyMatch(id -> image.topic(id) != null);
    }

    private void delete(GroupId shard, UnusedGroup group, long tenure) {
        local.onLeader(
                        shard,
                        coordinator -> tenure(shard) != tenure || outside.areIn(group.name())
                                ? CompletableFuture.completedFuture(false)
                                : coordinator.expire(group))
                .whenComplete((isGone, failure) -> {
                    if (failure != null) {
                        LOG.debug("cannot delete consumer group '{}' now: {}", group.name(), failure.getMessage());
                    } else if (isGone) {
                        LOG.info("deleted consumer group '{}', which was not used any more", group.name());
                    }
                });
    }

    @Override
    public void close() {
        rounds.close();
    }
}
