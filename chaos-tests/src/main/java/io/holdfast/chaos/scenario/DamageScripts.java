package io.holdfast.chaos.scenario;

import io.holdfast.chaos.workload.LogShape;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Scripts in which replicas move while one node has damage that it may not know of. */
final class DamageScripts {
    private DamageScripts() {}

    /** The damaged node stays, and the intact ones are replaced, so that its replicas are the oldest of their partitions. */
    static void damageThenMoves(Run run) throws Exception {
        int victim = run.leader(LogShape.USUAL.topic());
        List<Damage.Kind> kinds = new ArrayList<>(List.of(Damage.Kind.values()));
        Collections.shuffle(kinds, run.random());
        int next = 0;
        while (run.goesOn()) {
            run.calm(2, 4);
            damage(run, victim, anyDamage(run), kinds.get(next++ % kinds.size()), kinds.get(next++ % kinds.size()));
            run.awaitProgress(Scenarios.PROGRESS);
            // The node may have returned without data. A start does not notice this damage, so it is there during the
            // moves.
            damage(run, victim, Damage.FLIP_BITS, Damage.Kind.SEGMENTS, Damage.Kind.SEGMENTS, Damage.Kind.INDEXES);
            List<Integer> intact = run.others(victim);
            int leaves = intact.get(run.random().nextInt(intact.size()));
            run.addNode();
            run.beginToRemove(leaves);
            run.finishToRemove(leaves);
            run.awaitProgress(Scenarios.PROGRESS);
            run.nodes().forEach(run::scrub);
            run.checkUndamaged(run.others(victim));
            run.awaitRepaired(victim);
        }
    }

    private static Damage anyDamage(Run run) {
        return Damage.values()[run.random().nextInt(Damage.values().length)];
    }

    private static void damage(Run run, int node, Damage damage, Damage.Kind... kinds)
            throws IOException, InterruptedException {
        run.kill(node);
        for (Damage.Kind kind : kinds) {
            if (run.hasFiles(node, kind)) {
                run.damage(node, damage, kind);
            }
        }
        if (DiskScripts.startOrRepair(run, node)) {
            run.awaitAllCaughtUp();
        }
    }
}
