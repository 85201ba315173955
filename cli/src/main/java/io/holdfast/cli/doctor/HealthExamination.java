package io.holdfast.cli.doctor;

import static io.holdfast.cli.doctor.Findings.names;

import io.holdfast.client.HealthDescription;
import io.holdfast.client.Replication;
import io.holdfast.client.Replication.Condition;
import io.holdfast.client.Replication.State;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.Topics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Names the groups that lack a majority or replicas, the nodes that cause this, and what helps. */
final class HealthExamination {
    /** The dead letters of a deleted queue normally leave within this time. */
    private static final Duration DRAIN_TIME = Duration.ofSeconds(10);

    private static final String START_NODES =
            "start the missing nodes, or add a node: the cluster then copies replicas to it";
    private static final String NETWORK = "check the Raft port (7401) between the nodes, and their logs";

    private final Findings findings;
    private final HealthDescription health;
    private final Replication metadata;
    /** Whether the metadata have no majority, and get none by themselves. No replica is replaced then. */
    private final boolean isMetadataStuck;

    HealthExamination(Findings findings, HealthDescription health, Replication metadata) {
        this.findings = findings;
        this.health = health;
        this.metadata = metadata;
        this.isMetadataStuck = isStuck(metadata);
    }

    /** @param now by the clock of the cluster */
    void run(Instant now) {
        health.diskTroubles().forEach(this::disk);
        if (metadata.condition() != Condition.HEALTHY) {
            findings.problem(
                    "the metadata have " + (metadata.isAvailable() ? "too few working replicas" : "no majority")
                            + causes(List.of(metadata)),
                    isMetadataStuck ? metadataRecovery() : advice(List.of(metadata)));
        }
        partitions(Condition.MAJORITY_LOST, "have lost their majority, and accept no records");
        partitions(Condition.MAJORITY_DOWN, "have no majority, and accept no records");
        partitions(Condition.RECOVERING, "have no majority in sync, and accept no records");
        partitions(Condition.UNDER_REPLICATED, "have too few working replicas");
        if (!health.waitingForRoom().isEmpty()) {
            findings.problem(
                    health.waitingForRoom().size()
                            + " partitions wait for room, because no node has enough for a copy: "
                            + names(health.waitingForRoom().stream()
                                    .map(TopicPartition::toString)
                                    .toList()),
                    "free space, shorten what topics keep, or add a node");
        }
        if (metadata.isAvailable()) {
            health.notReady().forEach((node, why) -> {
                if (!health.diskTroubles().containsKey(node)) {
                    findings.problem("node " + node + " is not ready: " + why, "stop no other node until it is ready");
                }
            });
        }
        health.drainingGroups().stream()
                .filter(group -> group.deleted().plus(DRAIN_TIME).isBefore(now))
                .forEach(this::draining);
        health.deletedHomes().stream()
                .filter(home -> home.deleted().plus(DRAIN_TIME).isBefore(now))
                .forEach(home -> findings.warning(
                        "the deleted topic " + home.name() + " may still have records for bound queues",
                        "make room in these queues, or start the nodes of the topic. To give the records up: holdfast topic delete "
                                + home.topic()));
    }

    private String metadataRecovery() {
        return nodes(List.of(metadata), State.DOWN, State.EMPTY).isEmpty()
                ? "the logs of these nodes name the damaged files: stop all nodes, and run holdfast node recover DATA_DIR on each (docs/operate/repair.md)"
                : recovery(List.of(metadata));
    }

    private void disk(int node, String trouble) {
        findings.problem(
                "node " + node + ": " + trouble,
                health.notReady().containsKey(node)
                        ? "check that disk, and stop no other node; the node takes its leaderships back when the disk works"
                        : "check that disk; the node keeps its leaderships unless most nodes have much faster disks");
    }

    private void partitions(Condition condition, String what) {
        Map<TopicPartition, Replication> found = new LinkedHashMap<>(health.impaired());
        found.values().removeIf(group -> group.condition() != condition);
        if (!found.isEmpty()) {
            List<Replication> groups = List.copyOf(found.values());
            findings.problem(
                    found.size() + " partitions " + what + ": "
                            + names(found.keySet().stream()
                                    .map(TopicPartition::toString)
                                    .toList()) + causes(groups),
                    isMetadataStuck ? "give the metadata a majority first" : advice(groups));
        }
    }

    private static String causes(List<Replication> groups) {
        List<String> causes = new ArrayList<>();
        for (State state : State.values()) {
            String cause = switch (state) {
                case IN_SYNC -> "";
                case BEHIND -> "is behind";
                case LEADERLESS -> "finds no leader";
                case JOINING -> "gets a copy";
                case EMPTY -> "came back empty";
                case DAMAGED -> "has damaged data";
                case STARTING -> "is starting";
                case DOWN -> "is down";
            };
            if (!cause.isEmpty()) {
                nodes(groups, state).forEach(node -> causes.add("node " + node + " " + cause));
            }
        }
        return causes.isEmpty() ? "" : " (" + String.join(", ", causes) + ")";
    }

    /** @param groups all have the same condition */
    private String advice(List<Replication> groups) {
        if (isStuck(groups.get(0))) {
            return recovery(groups);
        }
        List<String> steps = new ArrayList<>();
        if (!nodes(groups, State.DOWN).isEmpty()) {
            steps.add(START_NODES);
        }
        if (!nodes(groups, State.BEHIND, State.JOINING, State.EMPTY, State.STARTING)
                .isEmpty()) {
            steps.add("wait until the replicas have caught up, and stop no other node");
        }
        if (!nodes(groups, State.LEADERLESS).isEmpty()) {
            steps.add(NETWORK);
        }
        if (!nodes(groups, State.DAMAGED).isEmpty()) {
            steps.add("check the disks with damaged data");
        }
        return steps.isEmpty()
                ? "uncordon a node, or add one: the cluster copies the missing replicas to active nodes"
                : String.join("; ", steps);
    }

    private String recovery(List<Replication> groups) {
        Set<Integer> lost = nodes(groups, State.DOWN, State.EMPTY);
        if (lost.isEmpty()) {
            return "if the cluster has not repaired this within a minute, it cannot prove that a replica is complete: run holdfast cluster recover, which shows what may be lost and asks first (docs/operate/repair.md)";
        }
        Set<Integer> down = nodes(groups, State.DOWN);
        String first = groups.get(0).condition() == Condition.MAJORITY_LOST || down.isEmpty()
                ? "the cluster cannot repair this by itself: "
                : "start the nodes that are down (" + list(down) + "). Only if their data is gone for good: ";
        return first + "save what is left with holdfast backup create --any-replica FOLDER; "
                + (isMetadataStuck ? "stop the survivors, run holdfast node recover DATA_DIR, and start them; " : "")
                + "then run holdfast cluster recover --lost " + list(lost) + " (docs/operate/recovery.md)";
    }

    private void draining(HealthDescription.DrainingGroup group) {
        findings.warning(
                "the deleted queue " + group.name() + " still has dead letters in topic " + group.topic(),
                "make room in their target; the log line 'cannot move the dead letters' has the reason"
                        + (Topics.isDraining(group.topic())
                                ? ". To give them up: holdfast topic delete " + group.topic()
                                : ""));
    }

    private static boolean isStuck(Replication group) {
        return group.condition() == Condition.MAJORITY_DOWN || group.condition() == Condition.MAJORITY_LOST;
    }

    private static Set<Integer> nodes(List<Replication> groups, State... states) {
        Set<Integer> nodes = new TreeSet<>();
        for (State state : states) {
            groups.forEach(group -> nodes.addAll(group.nodes(state)));
        }
        return nodes;
    }

    private static String list(Set<Integer> nodes) {
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
