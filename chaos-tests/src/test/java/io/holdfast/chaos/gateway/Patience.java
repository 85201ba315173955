package io.holdfast.chaos.gateway;

import io.holdfast.chaos.RunningCluster;

/** Repeats a request as a client would, for example while a new partition has no leader. */
final class Patience {
    private Patience() {}

    /** @throws Refused unless the refusal is temporary */
    static void await(Runnable request) {
        RunningCluster.await("a request to be accepted", RunningCluster.PATIENCE, () -> {
            try {
                request.run();
                return true;
            } catch (Refused refused) {
                if (refused.kind() != Refused.Kind.TEMPORARY) {
                    throw refused;
                }
                return false;
            }
        });
    }
}
