package io.holdfast.chaos.scenario;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.environment.Wire;
import io.holdfast.chaos.workload.SchemaWorkload;
import java.util.List;

/** Scripts in which connections break, or become slow or lossy. */
final class NetworkScripts {
    private NetworkScripts() {}

    static void partitions(Run run) throws Exception {
        for (int round = 0; run.goesOn(); round++) {
            int node = switch (round % 3) {
                case 0 -> run.leader();
                case 1 -> run.metadataLeader();
                default -> run.anyNode();
            };
            run.isolate(node);
            run.calm(3, 8);
            run.joinAll();
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void registryLeaders(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 2; round++) {
            run.isolate(run.leader(SchemaWorkload.TOPIC));
            // Longer than a request waits for the old leader, so that clients also reach the new one.
            run.calm(14, 18);
            run.joinAll();
            run.awaitProgress(Scenarios.PROGRESS);
            List<Integer> victims = round % 2 == 0 ? List.of(run.leader(SchemaWorkload.TOPIC)) : run.shuffled();
            run.kill(victims);
            run.calm(0.2, 3);
            run.startAll(victims);
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void oneWay(Run run) throws Exception {
        for (int round = 0; run.goesOn(); round++) {
            int node = run.leader();
            for (int other : run.others(node)) {
                if (round % 2 == 0) {
                    run.cut(other, node);
                } else {
                    run.cut(node, other);
                }
            }
            run.calm(4, 8);
            run.joinAll();
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void bridge(Run run) throws Exception {
        while (run.goesOn()) {
            List<Integer> nodes = run.shuffled();
            run.cutBoth(nodes.get(0), nodes.get(1));
            run.calm(5, 10);
            run.joinAll();
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void clientCuts(Run run) throws Exception {
        for (int round = 0; run.goesOn(); round++) {
            int node = run.leader();
            if (round % 3 != 1) {
                run.cut(node, Environment.CLIENTS);
            }
            if (round % 3 != 0) {
                run.cut(Environment.CLIENTS, node);
            }
            run.calm(2, 5);
            run.joinAll();
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void badWires(Run run, Wire... wires) throws Exception {
        for (int round = 0; run.goesOn() || round < wires.length; round++) {
            int node = round % 3 == 2 ? run.metadataLeader() : run.leader();
            run.rewire(node, wires[round % wires.length]);
            run.calm(4, 8);
            run.rewire(node, Wire.GOOD);
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    static void cutOff(Run run, int node) throws Exception {
        run.isolate(node);
        run.calm(3, 6);
        run.joinAll();
    }
}
