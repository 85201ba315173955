package io.holdfast.cli.copy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.WriteOutcome;
import io.holdfast.consensus.metadata.FeatureLevel;

/** Refuses a cluster of older nodes, which cannot give or take all parts of a copy. */
public final class ClusterLevel {
    private ClusterLevel() {}

    /** The restore of a topic does not need the permission to describe the cluster. Without it, the level is not checked. */
    public static void checkServed(HoldfastClient client) {
        try {
            check(client.cluster().describe().featureLevel(), FeatureLevel.SERVED);
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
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
