package io.holdfast.chaos.scenario;

import io.holdfast.chaos.workload.QueueShape;
import java.util.List;

/** Scripts in which processes are killed, stopped or suspended. */
final class ProcessScripts {
    /** On a small machine, no majority runs during a series. */
    private static final int KILLS_IN_SERIES = 8;

    private ProcessScripts() {}

    static void kills(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 2; round++) {
            killSome(run, round);
        }
    }

    static void killsAndRenewals(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 2; round++) {
            if (round % 3 == 0) {
                run.renewCertificates();
            }
            killSome(run, round);
        }
    }

    private static void killSome(Run run, int round) throws Exception {
        List<Integer> nodes = run.shuffled();
        List<Integer> victims = switch (round % 5) {
            case 0 -> List.of(run.leader());
            case 1 -> nodes;
            case 2 -> List.of(run.metadataLeader());
            case 3 -> nodes.subList(0, nodes.size() / 2 + 1);
            default -> nodes.subList(0, 1);
        };
        run.kill(victims);
        run.calm(0.2, 3);
        run.startAll(victims);
        run.awaitProgress(Scenarios.PROGRESS);
    }

    static void killsHolders(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 2; round++) {
            List<Integer> nodes = run.shuffled();
            run.killHolder(nodes.get(0), nodes.get(1));
            run.start(nodes.get(0));
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void killsWhileStarting(Run run) throws Exception {
        while (run.goesOn()) {
            for (int kills = 0; kills < KILLS_IN_SERIES; kills++) {
                int node = run.anyNode();
                run.kill(node);
                run.startSoon(node);
                run.calm(1, 3);
            }
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void pauses(Run run) throws Exception {
        for (int round = 0; run.goesOn(); round++) {
            List<Integer> victims = round % 4 == 3 ? run.shuffled().subList(0, 2) : List.of(run.leader());
            for (int node : victims) {
                run.pause(node);
            }
            run.calm(3, 6);
            for (int node : victims) {
                run.goOn(node);
            }
            run.awaitProgress(Scenarios.PROGRESS);
            run.calm(0, 2);
        }
    }

    static void pausesThenKills(Run run) throws Exception {
        while (run.goesOn()) {
            int first = run.leader("log");
            run.pause(first);
            run.calm(3, 4);
            int second = run.leader("log");
            run.kill(second);
            run.goOn(first);
            run.calm(1, 3);
            run.start(second);
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    /** Each round meets the coordinator of every group. */
    static void coordinators(Run run) throws Exception {
        int faults = 0;
        for (int round = 0; run.goesOn() || round < 2; round++) {
            for (int node : run.shuffled()) {
                run.calm(2, 5);
                switch (faults++ % 4) {
                    case 0 -> run.kill(node);
                    case 1 -> run.stop(node);
                    case 2 -> run.isolate(node);
                    default -> run.pause(node);
                }
                run.calm(4, 8);
                run.mend();
                run.awaitProgress(Scenarios.PROGRESS);
            }
        }
    }

    static void queueLeaders(Run run) throws Exception {
        for (int node : run.nodes()) {
            run.slowSyncs(node, Scenarios.FLUSH); // so that most changes come while a request is written
        }
        for (int round = 0; run.goesOn() || round < 3; round++) {
            int leader = run.leader(QueueShape.FULL.topic());
            switch (round % 4) {
                case 1 -> {
                    run.pause(leader);
                    run.calm(2, 4);
                    run.goOn(leader);
                }
                case 3 -> killAndStart(run, leader);
                default -> {
                    run.stop(leader);
                    run.start(leader);
                }
            }
            run.calm(0.5, 1.5);
        }
    }

    static void leadersOfPrinted(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 2; round++) {
            run.calm(6, 12);
            killAndStart(run, run.leader());
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void killAndStart(Run run, int node) throws Exception {
        run.kill(node);
        run.calm(0.5, 2);
        run.start(node);
    }
}
