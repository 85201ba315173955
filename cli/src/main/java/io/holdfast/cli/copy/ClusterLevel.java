package io.holdfast.cli.copy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.WriteOutcome;
import io.holdfast.consensus.metadata.FeatureLevel;
import java.util.OptionalInt;

/** Refuses a cluster of older nodes, which cannot give or take all parts of a copy. */
public final class ClusterLevel {
    private ClusterLevel() {}

    /** The restore of a topic does not need the permission to describe the cluster. Without it, the level is not checked. */
    public static void checkServed(HoldfastClient client) {
        of(client).ifPresent(level -> check(level, FeatureLevel.SERVED));
    }

    static boolean isKnownBelow(HoldfastClient client, int level) {
        return of(client).orElse(level) < level;
    }

    private static OptionalInt of(HoldfastClient client) {
        try {
            return OptionalInt.of(client.cluster().describe().featureLevel());
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            return OptionalInt.empty();
        }
    }

    public static void check(int level, int needed) {
        if (level < needed) {
            throw new HoldfastException(
                    ErrorReason.INVALID_REQUEST,
                    WriteOutcome.NOT_APPLIED,
                    "run holdfast cluster upgrade first, or use the holdfast command of the cluster's version: a copy needs feature level "
                            + needed + ", but the cluster is at level " + level);
        }
    }
}
