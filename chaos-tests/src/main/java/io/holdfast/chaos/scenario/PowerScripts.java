package io.holdfast.chaos.scenario;

import static io.holdfast.chaos.environment.Ability.LINKS;

import java.time.Duration;
import java.util.List;

/** Scripts in which nodes lose the data that they had not flushed. */
final class PowerScripts {
    private PowerScripts() {}

    static void power(Run run, boolean torn) throws Exception {
        for (int round = 0; run.goesOn() || round < 2; round++) {
            List<Integer> victims = switch (round % 3) {
                case 0 -> run.nodes();
                case 1 -> List.of(run.leader());
                default -> run.shuffled().subList(0, 2);
            };
            run.cutPower(victims, torn);
            run.calm(0.2, 2);
            run.startAll(victims);
            run.checkUndamaged();
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    /** Where links cannot be cut, only the second half. */
    static void partitionThenPower(Run run) throws Exception {
        if (run.can(LINKS)) {
            run.isolate(run.random().nextBoolean() ? run.leader() : run.metadataLeader());
            run.calm(3, 5);
            run.joinAll();
            run.awaitProgress(Scenarios.PROGRESS);
        }
        power(run, false);
    }

    /** The leaders of these topics take turns. A cut can last so long that RocketMQ's clients get a route without the node. */
    static void leadersThenPower(Run run, String... topics) throws Exception {
        for (int round = 0; run.goesOn() || round < 4; round++) {
            int leader = run.leader(topics[round % topics.length]);
            switch (round % 4) {
                case 0 -> ProcessScripts.killAndStart(run, leader);
                case 1 -> {
                    run.isolate(leader);
                    run.calm(10, 45);
                    run.joinAll();
                }
                case 2 -> {
                    run.pause(leader);
                    run.calm(3, 8);
                    run.goOn(leader);
                }
                default -> {
                    run.cutPower(run.nodes(), false);
                    run.startAll(run.nodes());
                }
            }
            run.awaitProgress(Scenarios.PROGRESS);
            run.calm(2, 10);
        }
    }

    static void powerInLongEntries(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 2; round++) {
            List<Integer> all = run.nodes();
            for (int node : all) {
                run.slowSyncs(node, Scenarios.FLUSH);
            }
            run.calm(0.5, 2);
            run.cutPower(all, true);
            for (int node : all) {
                run.slowSyncs(node, Duration.ZERO);
            }
            run.startAll(all);
            run.checkUndamaged();
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void lastOnesStanding(Run run) throws Exception {
        while (run.goesOn()) {
            lastOneStanding(run, (one, forgets) -> {});
        }
    }

    static void failedFlushesThenPower(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 2; round++) {
            if (round % 2 == 1) {
                lastOneStanding(run, (one, forgets) -> {
                    one.calm(0.5, 2);
                    one.failSyncs(forgets);
                    one.start(forgets);
                });
                continue;
            }
            int leader = run.leader("log");
            run.failSyncs(leader);
            run.calm(0.2, 2);
            run.start(leader);
            run.awaitProgress(Scenarios.PROGRESS);
            run.cutPower(List.of(leader), false);
            run.start(leader);
            run.calm(3, 6);
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    /** One of two that acknowledged forgets what it had not flushed, and makes a majority with one that never had it. */
    private static void lastOneStanding(Run run, ReplicaScripts.Disturbance before) throws Exception {
        int leader = run.leader("log");
        int forgets = run.others(leader).get(run.random().nextInt(2));
        int sleeps = run.nodes().stream()
                .filter(node -> node != leader && node != forgets)
                .findFirst()
                .orElseThrow();
        run.pause(sleeps);
        before.happen(run, forgets);
        run.calm(4, 6);
        run.cutPower(List.of(forgets), false);
        run.pause(leader);
        run.goOn(sleeps);
        run.start(forgets);
        run.calm(3, 6);
        run.goOn(leader);
        run.awaitProgress(Scenarios.PROGRESS);
    }
}
