package io.holdfast.node.admin;

import io.holdfast.consensus.metadata.Engines;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.placement.EngineProgress;
import io.holdfast.node.placement.EngineProgress.Remaining;
import io.holdfast.node.placement.EngineProgress.Step;
import io.holdfast.v1.EngineFinding;
import io.holdfast.v1.EngineLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The texts for operators about a change of the engine: its effects, its obstacles, and when it is advisable. All interfaces show these
 * texts.
 */
final class EngineFindings {
    private static final int NAMES_MAX = 3;

    private EngineFindings() {}

    static Optional<EngineFinding> outgrown(List<EngineLoad> nodes) {
        return nodes.stream()
                .filter(node -> !node.getOutgrown().isEmpty())
                .findFirst()
                .map(node -> finding(
                        "the cluster has outgrown Ratis: on node " + node.getNodeId()
                                + ", for most of the last five minutes, " + node.getOutgrown(),
                        "the shared engine serves many more busy partitions: holdfast cluster engine shared --plan"));
    }

    static List<String> effects(PartitionEngine target, List<EngineLoad> nodes) {
        List<String> effects = new ArrayList<>(List.of(
                "a few partitions move at a time; each accepts no writes for about a second, and can get another leader",
                "clients notice that as a delay, because they and the nodes retry",
                "records, offsets, groups and transactions stay as they are, and no records are copied"));
        if (target == PartitionEngine.PARTITION_ENGINE_SHARED) {
            long journal = nodes.stream()
                    .mapToLong(EngineLoad::getJournalBytesMax)
                    .max()
                    .orElse(0);
            effects.add(
                    "afterwards idle partitions stay open, and each node needs " + size(journal) + " for its journal");
        } else {
            int openMax = nodes.stream().mapToInt(EngineLoad::getOpenMax).min().orElse(0);
            effects.add("afterwards idle partitions hibernate, and at most " + openMax
                    + " can be active on a node (partitions.open-max)");
        }
        return effects;
    }

    /** Why a move should not start. Replicas that move are no obstacle, because they arrive by themselves. */
    static List<EngineFinding> obstacles(EngineProgress progress, List<EngineLoad> nodes) {
        List<EngineFinding> obstacles = new ArrayList<>();
        waitingAt(Step.NODE_DOWN, progress).ifPresent(obstacles::add);
        waitingAt(Step.REPLICA_DAMAGED, progress).ifPresent(obstacles::add);
        for (EngineLoad node : nodes) {
            lackOfRoom(progress.target(), node).ifPresent(obstacles::add);
        }
        return obstacles;
    }

    private static Optional<EngineFinding> lackOfRoom(PartitionEngine target, EngineLoad node) {
        if (target == PartitionEngine.PARTITION_ENGINE_RATIS && node.getBusyReplicas() > node.getOpenMax()) {
            return Optional.of(finding(
                    "node " + node.getNodeId() + " has " + node.getBusyReplicas()
                            + " busy partitions, but Ratis can keep only " + node.getOpenMax()
                            + " open, so the move would not finish",
                    "write to fewer partitions, add nodes, or raise partitions.open-max"));
        }
        if (target == PartitionEngine.PARTITION_ENGINE_SHARED && node.getDiskFreeBytes() < node.getJournalBytesMax()) {
            return Optional.of(finding(
                    "node " + node.getNodeId() + " has " + size(node.getDiskFreeBytes())
                            + " of free disk space, but its journal can take " + size(node.getJournalBytesMax()),
                    "free space, or lower partitions.journal-size or partitions.loops"));
        }
        return Optional.empty();
    }

    /** Why partitions of a move do not move. For a move that is stuck, there is at least one finding. */
    static List<EngineFinding> waits(EngineProgress progress, boolean isStuck) {
        List<EngineFinding> waits = new ArrayList<>();
        for (Step step : Step.values()) {
            waitingAt(step, progress).ifPresent(waits::add);
        }
        if (isStuck && waits.isEmpty()) {
            List<Remaining> begun = progress.at(Step.MOVING);
            waits.add(finding(
                    "for a minute, the nodes have not handed over "
                            + partitions(begun.isEmpty() ? progress.remaining() : begun),
                    "look for a replica that is behind, or a partition without a leader, with holdfast cluster status --replicas"
                            + (progress.target() == PartitionEngine.PARTITION_ENGINE_RATIS
                                    ? "; raise partitions.open-max if a node has that many active partitions"
                                    : "")
                            + "; read the logs of the nodes; to turn round: holdfast cluster engine "
                            + Engines.name(other(progress.target()))));
        }
        return waits;
    }

    private static Optional<EngineFinding> waitingAt(Step step, EngineProgress progress) {
        List<Remaining> waiting = progress.at(step);
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        List<Integer> ids = waiting.stream()
                .flatMap(partition -> partition.nodes().stream())
                .distinct()
                .sorted()
                .toList();
        String nodes = (ids.size() == 1 ? "node " : "nodes ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return switch (step) {
            case MOVING, QUEUED -> Optional.empty();
            case NODE_DOWN ->
                Optional.of(finding(
                        nodes + (ids.size() == 1 ? " is down, and has" : " are down, and have") + " replicas of "
                                + partitions(waiting),
                        "start " + nodes + "; if a node is down for good: holdfast node remove " + ids.get(0)));
            case REPLICA_DAMAGED ->
                Optional.of(finding(
                        "replicas of " + partitions(waiting) + " are damaged on " + nodes,
                        "wait until the cluster has replaced them; holdfast doctor says what prevents that"));
            case REPLICAS_MOVING ->
                Optional.of(finding(
                        "replicas of " + partitions(waiting) + " are moving between nodes",
                        "wait; holdfast node list shows the progress"));
        };
    }

    /** Such as: 5 partitions (orders/0, orders/1, orders/2, ...). */
    private static String partitions(List<Remaining> all) {
        String names = all.stream()
                .limit(NAMES_MAX)
                .map(partition -> partition.topic() + "/" + partition.group().partition())
                .collect(Collectors.joining(", "));
        return all.size() == 1
                ? "partition " + names
                : all.size() + " partitions (" + names + (all.size() > NAMES_MAX ? ", ...)" : ")");
    }

    private static PartitionEngine other(PartitionEngine engine) {
        return engine == PartitionEngine.PARTITION_ENGINE_RATIS
                ? PartitionEngine.PARTITION_ENGINE_SHARED
                : PartitionEngine.PARTITION_ENGINE_RATIS;
    }

    private static String size(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    private static EngineFinding finding(String problem, String advice) {
        return EngineFinding.newBuilder().setProblem(problem).setAdvice(advice).build();
    }
}
