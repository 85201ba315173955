package io.holdfast.node.admin;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.BeginRecoveryCommand;
import io.holdfast.internal.v1.ListSurvivorsResponse;
import io.holdfast.internal.v1.ListedSurvivor;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionName;
import io.holdfast.internal.v1.PartitionRecovery;
import io.holdfast.internal.v1.PartitionToRecover;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.VoterSet;
import io.holdfast.v1.LostPartition;
import io.holdfast.v1.PlanRecoveryRequest;
import io.holdfast.v1.PlanRecoveryResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the partitions that have lost their majority, from the answers of the nodes. A pure function of its constructor's arguments. */
final class RecoveryPlanner {
    private static final int DAMAGE_SHOWN = 20;

    private final MetadataImage image;
    private final PlanRecoveryRequest request;
    private final Set<Integer> named;
    private final Map<Integer, Answer> answers;
    private final ListMultimap<GroupId, ListedSurvivor> survivors = ArrayListMultimap.create();

    /** The names of the lost Raft peers. */
    private final Set<String> lost = new TreeSet<>();

    private final Set<String> obstacles = new LinkedHashSet<>();
    private final List<String> damage = new ArrayList<>();
    private final PlanRecoveryResponse.Builder plan = PlanRecoveryResponse.newBuilder();
    private final BeginRecoveryCommand.Builder command = BeginRecoveryCommand.newBuilder();

    /** What a running node has said about itself and its replicas. */
    record Answer(NodeRow node, List<ListedSurvivor> replicas) {}

    /**
     * @param image from before the answers
     * @param later from after the answers
     * @param answers by node id
     */
    RecoveryPlanner(
            MetadataImage image, MetadataImage later, PlanRecoveryRequest request, Map<Integer, Answer> answers) {
        this.image = image;
        this.request = request;
        this.named = new TreeSet<>(request.getLostNodesList());
        this.answers = answers;
        command.setSkip(Math.max(Recoveries.SKIP_MIN, request.getSkip()));
        answers.values().forEach(answer -> answer.replicas.forEach(this::addSurvivor));
        image.nodes()
                .values()
                .forEach(node -> noteIfLost(MetadataImage.peer(node).name()));
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            if (later.topicIncludingDeleted(topic.getTopicId()) != null) {
                for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                    examine(topic, p);
                }
            }
        }
        lost.forEach(name -> command.addLost(MetadataImage.row(Peer.of(name, ""))));
        named.forEach(this::checkLost);
        if (command.getPartitionsCount() > 0) {
            addWarnings();
        }
    }

    static List<ListedSurvivor> all(ListSurvivorsResponse listed) {
        return Stream.concat(listed.getReplicasList().stream(), listed.getStoppedList().stream())
                .toList();
    }

    static boolean isStopped(ListedSurvivor replica) {
        return !replica.getStoppedBy().isEmpty();
    }

    PlanRecoveryResponse plan() {
        Hasher id = Hashing.farmHashFingerprint64().newHasher().putLong(command.getSkip());

        lost.forEach(id::putUnencodedChars);
        // Not the other partitions, because running clients create and delete queues.
        plan.getPartitionsList().stream()
                .filter(one -> one.getSurvivorNode() == 0)
                .forEach(one -> id.putBytes(one.getPartition().toByteArray()));
        return plan.clone()
                .setPlanId(id.hash().toString())
                .addAllObstacles(obstacles)
                .build();
    }

    BeginRecoveryCommand command() {
        return command.build();
    }

    private void addSurvivor(ListedSurvivor replica) {
        GroupId group = GroupId.ofPartition(
                replica.getPartition().getTopicId(), replica.getPartition().getPartition());
        if (image.needs(group, replica.getSurvivor().getNodeId())) {
            survivors.put(group, replica);
            replica.getVoterSetsList().forEach(voters -> voters.getNamesList().forEach(this::noteIfLost));
        }
    }

    private void noteIfLost(String peer) {
        if (named.contains(Peer.nodeIdOf(peer)) && !runs(peer)) {
            lost.add(peer);
        }
    }

    private boolean runs(String peer) {
        Answer answer = answers.get(Peer.nodeIdOf(peer));
        return answer != null && MetadataImage.peer(answer.node).name().equals(peer);
    }

    /** Whether the node does not answer, and may return with its data. */
    private boolean isAway(int node) {
        return !answers.containsKey(node) && !isGone(node);
    }

    private boolean isGone(int node) {
        NodeRow row = image.nodes().get(node);
        return row == null
                || image.clusterNodes().isRemoved(row)
                || lost.contains(MetadataImage.peer(row).name());
    }

    // ---- partitions

    private void examine(TopicRow topic, int p) {
        PartitionAssignment partition = topic.getAssignments(p);
        partition
                .getFoundersList()
                .forEach(one -> noteIfLost(new Peer(one.getNodeId(), one.getIncarnation(), "").name()));
        List<ListedSurvivor> replicas = survivors.get(MetadataImage.group(topic, p));
        ListedSurvivor best = replicas.stream()
                .filter(one -> !one.getIsUnusable())
                .max(Comparator.comparing(ListedSurvivor::getSurvivor, Recoveries.BY_COMPLETENESS))
                .orElse(null);
        if (needsRecovery(partition, best, replicas)) {
            Recoveries.holders(partition).stream()
                    .filter(this::isAway)
                    .forEach(node -> obstacles.add("start node " + node
                            + ", or name it as lost: it does not answer, and may have the newest records"));
            add(topic, p, best);
            replicas.stream()
                    .filter(one -> isStopped(one) || one.getSurvivor().getIsDamaged())
                    .forEach(one -> damage.add("The replica of " + topic.getName() + "/" + p + " on node "
                            + one.getSurvivor().getNodeId() + " is damaged"
                            + (isStopped(one) ? ": " + one.getStoppedBy() : ".")));
        }
    }

    private boolean needsRecovery(
            PartitionAssignment partition, @Nullable ListedSurvivor best, List<ListedSurvivor> replicas) {
        if (Recoveries.isUnderWay(partition)) {
            List<Integer> awaited = Recoveries.awaitedNodes(image, partition.getRecovery());
            return awaited.isEmpty() || awaited.stream().anyMatch(this::isGone);
        }
        if (best != null && isOnlyCopyDamaged(partition, best, replicas)) {
            return true;
        }
        boolean hasLostVoter = best != null
                && best.getVoterSetsList().stream()
                        .anyMatch(voters -> !Collections.disjoint(voters.getNamesList(), lost));
        // A survivor that lags may not know the lost voters.
        boolean hasLostReplica = !Collections.disjoint(Recoveries.holders(partition), named)
                || replicas.stream().anyMatch(RecoveryPlanner::isStopped);
        if (!hasLostVoter && (!hasLostReplica || hasLeader(replicas))) {
            return false;
        }
        return best == null
                || best.getVoterSetsList().stream()
                        .anyMatch(voters -> 2 * votes(voters, replicas) <= voters.getNamesCount());
    }

    /** Such a partition takes writes, but its readers cannot pass the damage, and no other node can copy it. */
    private boolean isOnlyCopyDamaged(
            PartitionAssignment partition, ListedSurvivor best, List<ListedSurvivor> replicas) {
        return best.getSurvivor().getIsDamaged()
                && replicas.stream().allMatch(one -> one.equals(best) || isStopped(one))
                && Recoveries.holders(partition).stream().noneMatch(this::isAway);
    }

    /** A stopped replica can still name the last leader that it knew. */
    static boolean hasLeader(List<ListedSurvivor> replicas) {
        return replicas.stream().anyMatch(one -> one.getKnowsLeader() && !isStopped(one));
    }

    /** How many of the voters can vote, now or when their nodes return. */
    private long votes(VoterSet voters, List<ListedSurvivor> replicas) {
        Set<Integer> usable = replicas.stream()
                .filter(one -> !one.getIsSealed() && !isStopped(one))
                .map(one -> one.getSurvivor().getNodeId())
                .collect(Collectors.toSet());
        boolean mayHaveGrown = hasLeader(replicas); // between the answers
        return voters.getNamesList().stream()
                .filter(peer -> isAway(Peer.nodeIdOf(peer))
                        || (runs(peer) && (mayHaveGrown || usable.contains(Peer.nodeIdOf(peer)))))
                .count();
    }

    private void add(TopicRow topic, int p, @Nullable ListedSurvivor best) {
        PartitionRecovery last = topic.getAssignments(p).getRecovery();
        PartitionToRecover.Builder planned = command.addPartitionsBuilder()
                .setName(PartitionName.newBuilder()
                        .setTopicId(topic.getTopicId())
                        .setPartition(p))
                .setExpectedRecovery(last.getId());
        LostPartition.Builder shown = plan.addPartitionsBuilder().setPartition(MetadataImage.topicPartition(topic, p));
        if (best != null) {
            shown.setSurvivorNode(best.getSurvivor().getNodeId())
                    .setEndOffset(best.getSurvivor().getEndOffset())
                    .setCertainEndOffset(best.getAppliedOffset());
            if (best.getLastAppendMs() != 0) {
                shown.setLastAppendTime(Timestamps.fromMillis(best.getLastAppendMs()));
            }
        } else if (request.getAcceptEmpty()) {
            List<NodeRow> running = image.nodes().values().stream()
                    .filter(node -> !isGone(node.getNodeId()) && !isAway(node.getNodeId()))
                    .toList();
            planned.setEmptyOn(
                    MetadataImage.row(MetadataImage.peer(running.get(command.getPartitionsCount() % running.size()))));
        } else {
            obstacles.add(
                    "some partitions have no survivor: delete their topics, or add --accept-empty and a --skip above all their offsets");
        }
        long skip = Recoveries.skip(image, topic, command.getSkip());
        shown.setNextOffset(skip == 0 ? shown.getEndOffset() : Math.max(shown.getEndOffset(), last.getOffset()) + skip);
    }

    // ---- nodes

    /** A node that answers must have had another data directory before. */
    private void checkLost(int node) {
        boolean hasLostData = command.getLostList().stream().anyMatch(one -> one.getNodeId() == node)
                || image.clusterNodes().removed().stream().anyMatch(one -> one.getNodeId() == node);
        boolean lacksItsReplicas = plan.getPartitionsList().stream()
                .anyMatch(one -> one.getSurvivorNode() == 0
                        && image.needs(
                                GroupId.ofPartition(
                                        one.getPartition().getTopicId(),
                                        one.getPartition().getPartition()),
                                node));
        if (answers.containsKey(node) && !hasLostData && !lacksItsReplicas) {
            obstacles.add("do not name node " + node + " as lost: it answers, and has its data");
        }
    }

    private void addWarnings() {
        damage.stream().limit(DAMAGE_SHOWN).forEach(plan::addWarnings);
        if (damage.size() > DAMAGE_SHOWN) {
            plan.addWarnings((damage.size() - DAMAGE_SHOWN) + " more replicas are damaged.");
        }
        plan.addWarnings("Records after the last offset of a survivor are lost, also acknowledged ones.")
                .addWarnings("Records that are damaged in a survivor are lost. The command then lists their offsets.")
                .addWarnings(
                        "Settlements, committed offsets, sessions and retained messages go back to what the survivor has. Consumers can get records again.")
                .addWarnings("Transactions whose decision is lost are aborted. The last transactions can be partial.");
        if (!named.isEmpty()) {
            plan.addWarnings("Nodes " + named + " can never return with their lost data directories.");
        }
    }
}
