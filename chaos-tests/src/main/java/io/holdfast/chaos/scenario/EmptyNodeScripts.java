package io.holdfast.chaos.scenario;

import java.io.IOException;

/** Scripts in which a node starts with an empty data directory and its old settings. It must not form a second cluster. */
final class EmptyNodeScripts {
    /** The initial node with the lowest id: the only one that forms clusters. */
    private static final int FIRST = 1;

    private EmptyNodeScripts() {}

    static void inGrownCluster(Run run) throws Exception {
        for (int round = 0; run.goesOn(); round++) {
            if (round % 2 == 0) {
                run.loseDisk(FIRST);
                run.calm(0.5, 8);
                run.start(FIRST);
                awaitRecovery(run);
            } else {
                restartAll(run, FIRST);
            }
        }
    }

    static void inRestartOfAll(Run run) throws Exception {
        for (int round = 0; run.goesOn(); round++) {
            restartAll(run, round % 2 == 0 ? FIRST : run.anyNode());
        }
    }

    private static void restartAll(Run run, int empty) throws Exception {
        run.loseDisk(empty);
        run.kill(run.others(empty));
        run.calm(0, 2);
        run.startAll(run.shuffled());
        awaitRecovery(run);
    }

    private static void awaitRecovery(Run run) throws IOException {
        run.checkOneCluster();
        run.awaitProgress(Scenarios.PROGRESS);
        run.awaitAllCaughtUp();
    }
}
