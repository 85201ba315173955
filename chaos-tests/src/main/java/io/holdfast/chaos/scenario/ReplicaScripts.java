package io.holdfast.chaos.scenario;

import io.holdfast.chaos.workload.LogShape;
import java.util.ArrayList;
import java.util.List;

/** Scripts in which replicas copy data that they do not have. */
final class ReplicaScripts {
    /** Frequent checkpoints, and a Raft log that still has entries from before them. */
    static final List<String> LONG_LOGS = List.of(
            "partitions.journal-size: 32MiB",
            "raft:",
            "  checkpoint-entries: 50",
            "  log-segment-size: 16KiB",
            "  log-entries-kept: 5000",
            "storage:",
            "  segment-size: 1MiB",
            "  compaction-lag: 3s");

    /** A copy of a large partition takes longer than the Raft log keeps entries. */
    static final List<String> SLOW_COPIES = List.of(
            "partitions.journal-size: 4MiB",
            "cluster.copy-rate: 8MiB",
            "raft:",
            "  checkpoint-entries: 200",
            "  log-segment-size: 16KiB",
            "  log-entries-kept: 100",
            "storage:",
            "  segment-size: 1MiB",
            "  compaction-lag: 3s");

    private ReplicaScripts() {}

    /** A fault of a node in the middle of a script. */
    @FunctionalInterface
    interface Disturbance {
        void happen(Run run, int node) throws Exception;
    }

    static void awayFromTrimming(Run run) throws Exception {
        while (run.goesOn()) {
            int leader = run.leader(LogShape.TRIMMED.topic());
            List<Integer> followers = run.others(leader);
            int away = followers.get(run.random().nextInt(followers.size()));
            run.kill(away);
            run.calm(5, 10);
            run.start(away);
            run.awaitProgress(Scenarios.PROGRESS);
            run.awaitAllCaughtUp();
        }
    }

    static void copiesUnderLoad(Run run) throws Exception {
        while (run.goesOn()) {
            int leader = run.leader(LogShape.BULK.topic());
            List<Integer> followers = run.others(leader);
            int node = followers.get(run.random().nextInt(followers.size()));
            run.wipe(node);
            run.start(node);
            run.awaitAllCaughtUp();
        }
    }

    static void wipes(Run run) throws Exception {
        while (run.goesOn()) {
            int node = run.random().nextBoolean() ? run.leader() : run.anyNode();
            run.wipe(node);
            run.calm(0.5, 3);
            run.start(node);
            run.awaitAllCaughtUp();
        }
    }

    static void members(Run run, Disturbance meanwhile) throws Exception {
        while (run.goesOn()) {
            int added = run.addNode();
            run.calm(1, 3);
            List<Integer> stay = new ArrayList<>(run.nodes());
            int leaves = run.random().nextBoolean()
                    ? run.metadataLeader()
                    : stay.get(run.random().nextInt(3));
            stay.removeAll(List.of(leaves, added));
            run.beginToRemove(leaves);
            run.calm(0.2, 2);
            meanwhile.happen(run, stay.get(run.random().nextInt(stay.size())));
            run.finishToRemove(leaves);
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }
}
