package io.holdfast.chaos.scenario;

import io.holdfast.chaos.history.Rollback;
import io.holdfast.chaos.workload.Workload;
import java.util.List;

/** Scripts in which disks are lost, and an operator follows the manual. */
final class ProcedureScripts {
    /** Longer than producers retry. The retry of a lost record would give its value a second offset. */
    private static final int OUTAGE_SECONDS = 12;

    private static final int MEASUREMENTS_BETWEEN_FAULTS = 6;

    private ProcedureScripts() {}

    /** The clients end with the old cluster. The new one has the same addresses, and gets the final reads. */
    static void backUpAndRestore(Run run) throws Exception {
        Operator operator = run.operator();
        do {
            operator.run("backup", "create", operator.backupFolder());
        } while (run.goesOn());
        run.forAllWorkloads(Workload::awaitEnough);
        keepBacklog(run);
        expectRollback(run);
        operator.run("backup", "create", operator.backupFolder());
        run.forAllWorkloads(Workload::stop);
        for (int node : run.nodes()) {
            run.loseDisk(node);
        }
        operator.run("backup", "verify", operator.backupFolder());
        run.forAllWorkloads(workload -> workload.rollBack(Rollback.RESTORE));
        run.startAndAwaitReady(run.nodes());
        operator.run("backup", "restore", "--apply-retention", operator.backupFolder());
    }

    /** One node runs all the time, because a restart would hide its leaks. */
    static void life(Run run) throws Exception {
        int steady = run.anyNode();
        UsageMeter usage = run.usageMeter(steady);
        // With its default retention, this topic would grow for days.
        run.operator().run("topic", "update", "holdfast-mqtt", "--retain-bytes", "1MiB");

        for (int round = 0; run.goesOn() || round < 2; round++) {
            int other = run.others(steady).get(run.random().nextInt(2));
            switch (round % 4) {
                case 1 -> {
                    run.loseDisk(other);
                    run.startAndAwaitReady(List.of(other));
                }
                case 3 -> run.operator().run("backup", "create", run.operator().backupFolder());
                default -> {
                    run.kill(other);
                    run.calm(1, 10);
                    run.startAndAwaitReady(List.of(other));
                }
            }
            run.awaitProgress(Scenarios.PROGRESS);
            usage.measure();
            for (int i = 0; i < MEASUREMENTS_BETWEEN_FAULTS && run.goesOn(); i++) {
                run.calm(20, 40);
                usage.measure();
            }
        }
        usage.measure(); // so that the log is as long as the run
        backUpAndRestore(run);
        usage.checkLevelledOff();
    }

    private static void keepBacklog(Run run) throws InterruptedException {
        run.forAllWorkloads(Workload::keepBacklog);
        run.calm(4, 6);
    }

    private static void expectRollback(Run run) {
        run.forAllWorkloads(workload -> workload.history().expectRollback());
    }

    /** Waits for nothing but readiness, as Kubernetes does. */
    static void replaceDisks(Run run) throws Exception {
        do {
            for (int node : run.shuffled()) {
                run.loseDisk(node);
                run.startAndAwaitReady(List.of(node));
            }
        } while (run.goesOn());
        run.checkOneCluster();
    }

    /** While one node is down, each acknowledgement needs the survivor. So it lacks nothing, or exactly what follows its own stop. */
    static void loseMajority(Run run, boolean lags) throws Exception {
        List<Integer> nodes = run.shuffled();
        int survivor = nodes.get(0);
        int destroyed = nodes.get(1);
        int returning = nodes.get(2);
        run.kill(destroyed);
        run.awaitProgress(Scenarios.PROGRESS);

        keepBacklog(run);
        if (lags) {
            expectRollback(run);
            run.stop(survivor); // after a kill, it could have entries that the others replace
            run.start(destroyed);
            run.awaitProgress(Scenarios.PROGRESS);
        }
        run.kill(returning);
        run.loseDisk(destroyed);
        run.stop(survivor);
        run.calm(OUTAGE_SECONDS, OUTAGE_SECONDS);
        run.forAllWorkloads(workload -> workload.rollBack(Rollback.RECOVERY));
        recover(run, survivor, destroyed + "," + returning);
        run.awaitProgress(Scenarios.PROGRESS);

        run.startSoon(returning);
        run.awaitExit(returning);
        run.loseDisk(returning);
        run.startAndAwaitReady(nodes);
        run.awaitAllReplicated();
        run.checkOneCluster();
        run.checkUndamaged();
    }

    private static void recover(Run run, int survivor, String lost) throws Exception {
        Operator operator = run.operator();
        operator.run("node", "recover", operator.dataDirectory(survivor), "--yes");
        run.startSoon(survivor);
        run.metadataLeader();
        String[] command = {"cluster", "recover", "--lost", lost, "--yes"};
        Process interrupted = operator.start(command);
        try {
            run.awaitLeaderOfAny(survivor);
            run.kill(survivor);
        } finally {
            interrupted.destroyForcibly();
        }
        run.startSoon(survivor);
        run.metadataLeader();
        operator.run(command);
    }
}
