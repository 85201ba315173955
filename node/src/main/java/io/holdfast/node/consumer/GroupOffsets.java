package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupCoordinator;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.ConsumerGroupSeek;
import io.holdfast.internal.v1.ConsumerGroupStage;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.GroupNames;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.transaction.TransactionGate;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.ConsumerGroupPartition;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Committed offsets of consumer groups whose members a gateway knows, and not the group itself. For the rest of the cluster these groups have no
 * members. Any thread.
 */
public final class GroupOffsets {
    private final ClusterState state;
    private final GroupShards shards;
    private final LocalShards local;
    private final ShardLeaders leaders;
    private final GroupAccess access;
    private final TransactionGate transactions;

    GroupOffsets(
            ClusterState state,
            GroupShards shards,
            LocalShards local,
            ShardLeaders leaders,
            GroupAccess access,
            TransactionGate transactions) {
        this.transactions = transactions;
        this.access = access;
        this.state = state;
        this.shards = shards;
        this.local = local;
        this.leaders = leaders;
    }

    /** A partition by the id of its topic. */
    public record Place(long topicId, int partition) {}

    /**
     * What a group has committed for a partition.
     *
     * @param offset negative to forget what was committed before, so that the client's own setting says where members start
     * @param metadata text that the client stored with the offset; empty for none
     * @param leaderEpoch of the record before the offset, as the client named it; negative for none
     */
    public record Committed(long offset, String metadata, int leaderEpoch) {}

    /**
     * The offsets of a group at one moment.
     *
     * @param staged partitions whose offset changes if an open transaction commits. They need not have a committed offset yet
     */
    public record Offsets(Map<Place, Committed> committed, Set<Place> staged) {}

    /** The node that coordinates a group; 0 if none does right now. Creates the place where groups are kept if there is none. */
    public CompletableFuture<Integer> coordinator(RequestContext context, String group) {
        return shards.forMember(context, group).thenApply(state::provenLeader);
    }

    /** Whether this node coordinates a group, as far as it knows. */
    public boolean isCoordinatedHere(String group) {
        try {
            return state.leader(shards.of(group)) == state.nodeId();
        } catch (Refusal e) { // there are no groups yet
            return false;
        }
    }

    /**
     * Commits offsets; creates the group if it does not exist. Completes when a majority has them. Fails if this node does not lead the shard of the
     * group: it is neither forwarded nor repeated, so that it cannot take effect after a later commit.
     */
    public CompletableFuture<Void> commit(RequestContext context, String group, Map<Place, Committed> offsets) {
        return write(
                context,
                group,
                offsets,
                rows -> commit(
                        group,
                        ConsumerGroupSeek.newBuilder().addAllOffsets(rows).build()));
    }

    /**
     * Like {@link #commit}, but the offsets count only if the transaction commits and no later write replaces them. The group may have
     * members. A gateway that checks its own member must do so again afterwards: the next owner of a partition may have read the offsets
     * before these were staged.
     */
    public CompletableFuture<Void> stage(
            RequestContext context, TransactionRef transaction, String group, Map<Place, Committed> offsets) {
        return write(
                context,
                group,
                offsets,
                rows -> onLeader(
                        group,
                        coordinator -> transactions.writeOffsets(
                                context,
                                transaction,
                                shards.of(group),
                                group,
                                stamp -> coordinator.stage(
                                        group,
                                        ConsumerGroupStage.newBuilder()
                                                .setTransaction(stamp)
                                                .addAllOffsets(rows)
                                                .build()))));
    }

    private CompletableFuture<Void> write(
            RequestContext context,
            String group,
            Map<Place, Committed> offsets,
            Function<List<OffsetRow>, CompletableFuture<Void>> write) {
        try {
            GroupNames.checkGroup(group);
            access.checkMember(context, "CommitOffsets", group);
            access.checkRead(context, "CommitOffsets", topicIds(offsets.keySet()));
            offsets.values().forEach(one -> GroupNames.checkMetadata(one.metadata));
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
        List<OffsetRow> rows = new ArrayList<>();
        offsets.forEach(
                (place, committed) -> rows.add(committed.offset < 0 ? forgotten(place) : row(place, committed)));
        return creating(group, () -> write.apply(rows)).thenRun(() -> {
            PartitionReplica shard = state.replica(shards.of(group));
            if (shard != null) {
                shard.consumerGroups().coordinator().committedOutside(group, rows);
            }
        });
    }

    /** The subscription of a member that may be in the group. Nothing is stored yet. */
    public GatewaySubscription subscription(RequestContext context, String group, Supplier<Set<String>> topics) {
        return new GatewaySubscription(
                state,
                topics,
                topic -> access.mayRead(context, topic),
                topicIds -> creating(group, () -> changeInterest(group, topicIds, Set.of())));
    }

    private CompletableFuture<Void> changeInterest(String group, Set<Long> added, Set<Long> removed) {
        return onLeader(group, coordinator -> coordinator.changeInterest(group, added, removed));
    }

    /** Creates the group if the write does not find it. */
    private CompletableFuture<Void> creating(String group, Supplier<CompletableFuture<Void>> write) {
        return write.get()
                .exceptionallyCompose(failure -> isNotFound(failure)
                        ? create(group).thenCompose(ok -> write.get())
                        : CompletableFuture.failedFuture(failure));
    }

    static List<Long> topicIds(Collection<Place> places) {
        return places.stream().map(Place::topicId).toList();
    }

    private OffsetRow row(Place place, Committed committed) {
        OffsetRow.Builder row = OffsetRow.newBuilder()
                .setTopicId(place.topicId)
                .setPartition(place.partition)
                .setOffset(committed.offset)
                .setMetadata(committed.metadata);
        if (committed.leaderEpoch >= 0) {
            row.setLeaderEpoch(committed.leaderEpoch);
        }
        return row.build();
    }

    private CompletableFuture<Void> commit(String group, ConsumerGroupSeek seek) {
        return onLeader(group, coordinator -> coordinator.seek(group, seek));
    }

    private CompletableFuture<Void> onLeader(
            String group, Function<ConsumerGroupCoordinator, CompletableFuture<Void>> action) {
        try {
            return local.onLeader(shards.of(group), action);
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<Boolean> create(String group) {

        ConsumerGroupConfig config = ConsumerGroupRequests.complete(ConsumerGroupConfig.getDefaultInstance());
        return local.onLeader(shards.of(group), coordinator -> coordinator.create(group, config));
    }

    /** Forgets committed offsets of partitions that no member owns. Completes when a majority has done so. The caller asks {@link GroupAccess#checkDeleteOffsets} first. */
    public CompletableFuture<Void> forget(RequestContext context, String group, Collection<Place> places) {
        access.checkRead(context, "OffsetDelete", topicIds(places));
        ConsumerGroupSeek.Builder seek = ConsumerGroupSeek.newBuilder();
        places.forEach(place -> seek.addOffsets(forgotten(place)));
        return commit(group, seek.build())
                .thenCompose(ok -> changeInterest(group, Set.of(), Set.copyOf(topicIds(places))));
    }

    private static OffsetRow forgotten(Place place) {
        return OffsetRow.newBuilder()
                .setTopicId(place.topicId)
                .setPartition(place.partition)
                .setForget(true)
                .build();
    }

    static boolean isNotFound(Throwable failure) {
        return Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_GROUP_NOT_FOUND;
    }

    /** The committed and staged offsets of a group; none if it does not exist. */
    public CompletableFuture<Offsets> read(RequestContext context, String group) {
        CompletableFuture<Offsets> found;
        try {
            access.checkDescribe(context, group);
            // A node whose metadata is out of date must not answer that there are no offsets.
            found = shards.forMember(context, group)
                    .thenCompose(shard -> leaders.describe(context, group))
                    .thenApply(known -> new Offsets(ofKnownTopics(committed(known)), staged(known)));
        } catch (Refusal e) {
            found = CompletableFuture.failedFuture(e);
        }
        return found.exceptionallyCompose(failure -> isNotFound(failure)
                ? CompletableFuture.completedFuture(new Offsets(Map.of(), Set.of()))
                : CompletableFuture.failedFuture(failure));
    }

    private Map<Place, Committed> ofKnownTopics(Map<Place, Committed> offsets) {
        if (offsets.keySet().stream()
                .anyMatch(place -> place.topicId >= state.image().nextTopicId())) {
            throw Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, "");
        }
        return offsets;
    }

    private static Set<Place> staged(DescribeInShardResponse known) {
        return known.getStagedList().stream()
                .map(one -> new Place(one.getTopicId(), one.getPartition()))
                .collect(Collectors.toSet());
    }

    static Map<Place, Committed> committed(DescribeInShardResponse known) {
        Map<Place, Committed> offsets = new HashMap<>();
        for (int i = 0; i < known.getDescription().getPartitionsCount(); i++) {
            ConsumerGroupPartition one = known.getDescription().getPartitions(i);
            if (one.hasCommitted()) {
                offsets.put(
                        new Place(
                                one.getPartition().getTopicId(),
                                one.getPartition().getPartition()),
                        new Committed(one.getCommitted(), known.getMetadata(i), known.getLeaderEpochs(i)));
            }
        }
        known.getOthersList()
                .forEach(one -> offsets.put(
                        new Place(one.getTopicId(), one.getPartition()),
                        new Committed(
                                one.getOffset(), one.getMetadata(), one.hasLeaderEpoch() ? one.getLeaderEpoch() : -1)));
        return offsets;
    }
}
