package io.holdfast.chaos.scenario;

import io.holdfast.client.HoldfastClient;
import java.util.List;

/** Scripts in which disks fill up. The run fails if a process ends. */
final class FullDiskScripts {
    private FullDiskScripts() {}

    /** Another program takes the space. While only one disk is full, the workloads must go on. */
    static void ballast(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 3; round++) {
            List<Integer> victims = round % 3 == 1 ? run.nodes() : List.of(run.leader());
            for (int node : victims) {
                if (round % 3 == 2) {
                    run.fillDisk(node);
                } else {
                    run.nearlyFillDisk(node);
                }
            }
            run.calm(3, 6);
            if (victims.size() == 1) {
                run.awaitProgress(Scenarios.PROGRESS);
            }
            for (int node : victims) {
                run.freeDisk(node);
            }
            run.awaitProgress(Scenarios.PROGRESS);
            run.awaitAllCaughtUp();
        }
    }

    /** One topic grows until the cluster refuses its records. After a trim, the cluster must recover by itself. */
    static void growingTopic(Run run) {
        try (HoldfastClient client = run.connect();
                GrowingTopic topic = new GrowingTopic(client, run.anyNode(), run.random())) {
            topic.growUntilRefused();
            run.note("moves", topic.checkMoves());
            topic.trim();
            topic.awaitRecovered();
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }
}
