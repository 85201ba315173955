package io.holdfast.cli.copy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.consensus.metadata.FeatureLevel;
import java.io.IOException;

/** The feature level of the cluster that gets a copy. */
public final class TargetLevel {
    private TargetLevel() {}

    /** Refuses a cluster of older nodes that cannot take all parts of a copy. Without the permission to ask, the nodes refuse these parts. */
    public static void checkServed(HoldfastClient target) throws IOException {
        if (isBelow(target, FeatureLevel.SERVED, false)) {
            throw new IOException(
                    "run holdfast cluster upgrade first, or use the holdfast command of the cluster's version: a copy needs feature level "
                            + FeatureLevel.SERVED);
        }
    }

    /** @param ifUnknown for a user who may not describe the cluster, which the restore of a topic does not need */
    public static boolean isBelow(HoldfastClient target, int level, boolean ifUnknown) {
        try {
            return target.cluster().describe().featureLevel() < level;
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            return ifUnknown;
        }
    }
}
