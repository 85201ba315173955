package io.holdfast.chaos.scenario;

import static io.holdfast.chaos.environment.Ability.POWER;

import io.holdfast.client.Engine;
import java.util.List;

/** A script in which the partitions move from one engine to the other. */
final class EngineScripts {
    private static final int KINDS = 6;

    private EngineScripts() {}

    /** Each round starts a move, disturbs it, and waits until it is complete. Two rounds move all partitions there and back. */
    static void changes(Run run) throws Exception {
        int first = run.random().nextInt(KINDS);
        for (int round = 0; run.goesOn() || round < 2; round++) {
            Engine from = run.engine();
            Engine to = other(from);
            run.moveTo(to);
            run.awaitSomeMoved(to);
            if (run.random().nextBoolean()) {
                run.moveTo(from);
                run.calm(0, 1);
                run.moveTo(to);
            }
            run.calm(0, 0.5);
            disturb(run, (first + round) % KINDS);
            run.awaitAllMoved(to);
            run.checkUndamaged();
            run.awaitProgress(Scenarios.PROGRESS);
        }
    }

    private static void disturb(Run run, int kind) throws Exception {
        switch (kind) {
            case 0 -> ProcessScripts.killAndStart(run, run.metadataLeader());
            case 1 -> crash(run, run.nodes(), run.can(POWER));
            case 2 -> {
                int node = run.anyNode();
                run.pause(node);
                run.calm(3, 6);
                run.goOn(node);
            }
            case 3 -> crash(run, run.nodes(), false);
            case 4 -> crash(run, List.of(run.anyNode()), run.can(POWER));
            default -> turnWithout(run, run.anyNode());
        }
    }

    private static void crash(Run run, List<Integer> nodes, boolean losePower) throws Exception {
        if (losePower) {
            run.cutPower(nodes, run.random().nextBoolean());
        } else {
            run.kill(nodes);
        }
        run.calm(0.2, 2);
        run.startAll(nodes);
    }

    /** The node misses two turns of the move. */
    private static void turnWithout(Run run, int node) throws Exception {
        Engine to = run.engine();
        run.kill(node);
        run.moveTo(other(to));
        run.calm(1, 2);
        run.moveTo(to);
        run.start(node);
    }

    private static Engine other(Engine engine) {
        return engine == Engine.RATIS ? Engine.SHARED : Engine.RATIS;
    }
}
