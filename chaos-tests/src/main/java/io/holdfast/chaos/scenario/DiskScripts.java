package io.holdfast.chaos.scenario;

import java.io.IOException;

/** Scripts in which the disks of nodes damage files, or fail to flush. */
final class DiskScripts {
    private DiskScripts() {}

    static void damage(Run run, Damage damage) throws Exception {
        int victim = run.anyNode();
        Damage.Kind[] kinds = {Damage.Kind.SEGMENTS, Damage.Kind.INDEXES, Damage.Kind.RAFT_LOG};
        for (int round = 0; run.goesOn() || round < kinds.length; round++) {
            run.calm(2, 4);
            run.kill(victim);
            run.damage(victim, damage, kinds[round % kinds.length]);
            startOrRepair(run, victim);
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    /** A node may refuse to start, but must not hang, and must name the command that helps. Returns whether it has refused. */
    static boolean startOrRepair(Run run, int node) throws IOException, InterruptedException {
        try {
            run.start(node);
            return false;
        } catch (IOException e) {
            if (run.isRunning(node) || !String.valueOf(e.getMessage()).contains("holdfast node repair")) {
                throw e;
            }
            run.operator().run("node", "repair", run.operator().dataDirectory(node), "--yes");
            run.start(node);
            return true;
        }
    }

    static void failedFlushes(Run run) throws Exception {
        while (run.goesOn()) {
            int node = run.leader();
            run.failSyncs(node);
            run.calm(1, 3);
            run.start(node);
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }
}
