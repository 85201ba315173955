package io.holdfast.chaos.scenario;

import java.io.IOException;
import java.time.Duration;

/** Scripts in which the disks of nodes hang or are slow. In a cluster of four or five nodes, one node is dead meanwhile. */
final class SickDiskScripts {
    private static final Duration SLOW = Duration.ofSeconds(1);
    private static final Duration FOREVER = Duration.ofDays(1);

    private SickDiskScripts() {}

    /** In turn: the flushes of the metadata leader, and all changes of files on the leader of a partition. */
    static void hungDisks(Run run) throws Exception {
        try (SickDiskChecks checks = run.sickDiskChecks()) {
            killSpareNode(run, checks);
            for (int round = 0; run.goesOn() || round < 2; round++) {
                checks.prepare();
                int node = round % 2 == 0 ? run.metadataLeader() : run.leader();
                if (round % 2 == 0) {
                    run.slowSyncs(node, FOREVER);
                } else {
                    run.hangDisk(node, true);
                }
                checks.checkWritesContinue(node);
                checks.awaitSick(node);
                run.calm(3, 6);
                if (round % 2 == 0) {
                    run.slowSyncs(node, Duration.ZERO);
                } else {
                    run.hangDisk(node, false);
                }
                awaitReturn(run, checks, node);
            }
        }
    }

    /** In turn: one node, and all nodes. */
    static void slowDisks(Run run) throws Exception {
        try (SickDiskChecks checks = run.sickDiskChecks()) {
            killSpareNode(run, checks);
            for (int round = 0; run.goesOn() || round < 2; round++) {
                checks.prepare();
                if (round % 2 == 0) {
                    slowOnOne(run, checks);
                } else {
                    slowOnAll(run, checks);
                }
            }
        }
    }

    /** The fourth node joins later. As a founder it would vote on the metadata, and two of four votes are no majority. */
    static Scenario.Faults withFourthNode(Scenario.Faults script) {
        return run -> {
            run.addNode();
            script.inject(run);
        };
    }

    private static void killSpareNode(Run run, SickDiskChecks checks) throws IOException {
        if (run.nodes().size() > Scenario.NODES) {
            int spare = checks.spareNode();
            run.kill(spare);
            checks.awaitDead(spare);
        }
    }

    private static void slowOnOne(Run run, SickDiskChecks checks) throws Exception {
        int node = run.leader();
        run.slowSyncs(node, SLOW);
        checks.awaitSick(node);
        checks.checkWritesContinue(node);
        run.calm(3, 6);
        run.slowSyncs(node, Duration.ZERO);
        awaitReturn(run, checks, node);
    }

    private static void slowOnAll(Run run, SickDiskChecks checks) throws Exception {
        for (int node : checks.running()) {
            run.slowSyncs(node, SLOW);
        }
        checks.checkCalm();
        for (int node : checks.running()) {
            run.slowSyncs(node, Duration.ZERO);
        }
        run.awaitProgress(Scenarios.PROGRESS);
    }

    private static void awaitReturn(Run run, SickDiskChecks checks, int node) throws Exception {
        checks.awaitReady(node);
        run.awaitLeaderOfAny(node);
        run.awaitProgress(Scenarios.PROGRESS);
    }
}
