package io.holdfast.node.admin;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.BeginRecoveryCommand;
import io.holdfast.internal.v1.ListSurvivorsRequest;
import io.holdfast.internal.v1.ListedSurvivor;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionName;
import io.holdfast.internal.v1.RecoveryNodeServiceGrpc;
import io.holdfast.internal.v1.Survivor;
import io.holdfast.internal.v1.VoterSet;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.replica.LocalReplicas;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins the recovery of partitions whose majority has stopped because of damage, if it can prove that nothing is lost
 * (docs/design/recovery.md). It is active on the leader of the metadata. One thread at a time calls {@link #tick}, which blocks.
 */
public final class LosslessRecoveries {
    /** A replica must be stopped in two ticks. A temporary fault, such as a file that could not be opened, is over by then. */
    public static final long TICK_MS = 6_000;

    private static final Logger LOG = LoggerFactory.getLogger(LosslessRecoveries.class);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ClusterState state;
    private final BooleanSupplier leadsMetadata;
    private final MetadataClient metadata;
    private final NodeChannels channels;
    private Set<GroupId> stoppedBefore = Set.of();

    public LosslessRecoveries(
            ClusterState state, BooleanSupplier leadsMetadata, MetadataClient metadata, NodeChannels channels) {
        this.state = state;
        this.leadsMetadata = leadsMetadata;
        this.metadata = metadata;
        this.channels = channels;
    }

    public void tick() {
        MetadataImage image = state.image();
        Set<GroupId> stopped = state.damaged().stoppedGroups();
        Map<GroupId, PartitionAssignment> due = new HashMap<>();
        for (GroupId group : stopped) {
            PartitionAssignment partition = group.isPartition() ? image.partition(group) : null;
            if (partition != null && stoppedBefore.contains(group) && !Recoveries.isUnderWay(partition)) {
                due.put(group, partition);
            }
        }
        stoppedBefore = stopped;
        if (!due.isEmpty() && leadsMetadata.getAsBoolean()) {
            try {
                begin(image, due);
            } catch (CompletionException e) {
                LOG.info("the recovery of damaged partitions is delayed: {}", e.getMessage());
            }
        }
    }

    private void begin(MetadataImage image, Map<GroupId, PartitionAssignment> due) {
        Map<Integer, CompletableFuture<List<ListedSurvivor>>> answers = new HashMap<>();
        ListSurvivorsRequest request = ListSurvivorsRequest.newBuilder()
                .setMetadataVersion(image.version())
                .addAllPartitions(
                        due.keySet().stream().map(LosslessRecoveries::name).toList())
                .build();
        due.values().stream()
                .flatMap(partition -> Recoveries.holders(partition).stream())
                .forEach(node -> answers.computeIfAbsent(node, asked -> ask(asked, request)));
        ListMultimap<PartitionName, ListedSurvivor> replicas = ArrayListMultimap.create();
        answers.values()
                .removeIf(answer ->
                        answer.handle((listed, failure) -> failure != null).join());
        answers.values()
                .forEach(answer -> replicas.putAll(Multimaps.index(answer.join(), ListedSurvivor::getPartition)));
        BeginRecoveryCommand.Builder command = BeginRecoveryCommand.newBuilder().setSkip(Recoveries.LOSSLESS);
        due.forEach((group, partition) -> {
            if (answers.keySet().containsAll(Recoveries.holders(partition)) && isDue(replicas.get(name(group)))) {
                command.addPartitionsBuilder()
                        .setName(name(group))
                        .setExpectedRecovery(partition.getRecovery().getId());
            }
        });
        if (command.getPartitionsCount() > 0) {
            metadata.submit(
                            MetadataCommand.newBuilder()
                                    .setBeginRecovery(command)
                                    .build(),
                            PATIENCE)
                    .join();
        }
    }

    private static PartitionName name(GroupId group) {
        return PartitionName.newBuilder()
                .setTopicId(group.topicId())
                .setPartition(group.partition())
                .build();
    }

    private CompletableFuture<List<ListedSurvivor>> ask(int node, ListSurvivorsRequest request) {
        if (state.isDown(node)) {
            return CompletableFuture.failedFuture(new IllegalStateException("node " + node + " is down"));
        }
        return GrpcFutures.detached(() -> RecoveryNodeServiceGrpc.newFutureStub(channels.to(state.nodeAddress(node)))
                        .withDeadlineAfter(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                        .listSurvivors(request))
                .thenApply(RecoveryPlanner::all);
    }

    /**
     * Whether a partition has no majority, and each replica that the recovery could choose has all acknowledged entries.
     *
     * @param replicas of all nodes that may have one
     */
    static boolean isDue(List<ListedSurvivor> replicas) {
        List<ListedSurvivor> intact = replicas.stream()
                .filter(one ->
                        !RecoveryPlanner.isStopped(one) && !one.getSurvivor().getIsDamaged())
                .toList();
        Set<String> stopped = replicas.stream()
                .filter(RecoveryPlanner::isStopped)
                .map(LosslessRecoveries::peer)
                .collect(Collectors.toSet());
        return !intact.isEmpty()
                && !RecoveryPlanner.hasLeader(replicas)
                && intact.stream()
                        .allMatch(one ->
                                one.getVoterSetsList().stream().anyMatch(voters -> isInEachMajority(stopped, voters))
                                        && hasAllAcknowledged(one, replicas));
    }

    /** Each acknowledged entry is on a majority, so one of the replicas that have no later entry than this one had it. */
    private static boolean hasAllAcknowledged(ListedSurvivor survivor, List<ListedSurvivor> replicas) {
        EntryId end = end(survivor);
        Set<String> notAhead = replicas.stream()
                .filter(one -> (one.hasStoredEnd() || !RecoveryPlanner.isStopped(one)) && end(one).compareTo(end) <= 0)
                .map(LosslessRecoveries::peer)
                .collect(Collectors.toSet());
        return survivor.getVoterSetsList().stream().allMatch(voters -> isInEachMajority(notAhead, voters));
    }

    private static boolean isInEachMajority(Set<String> peers, VoterSet voters) {
        return 2 * voters.getNamesList().stream().filter(peers::contains).count() >= voters.getNamesCount();
    }

    private static EntryId end(ListedSurvivor replica) {
        Survivor survivor = replica.getSurvivor();
        return replica.hasStoredEnd()
                ? LocalReplicas.logEnd(replica.getStoredEnd())
                : new EntryId(survivor.getLastTerm(), survivor.getLastIndex());
    }

    private static String peer(ListedSurvivor replica) {
        return new Peer(replica.getSurvivor().getNodeId(), replica.getSurvivor().getIncarnation(), "").name();
    }
}
