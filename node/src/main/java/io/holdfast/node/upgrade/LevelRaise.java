package io.holdfast.node.upgrade;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import java.time.Duration;
import java.util.Optional;

/**
 * Ends an upgrade that no operator ends. Some promises hold only at the new feature level, so a cluster raises it when all nodes have supported
 * it for a while. The metadata have the start of that time, so restarts do not delay the raise, and a node that goes back ends the wait.
 */
public final class LevelRaise {
    private LevelRaise() {}

    /** @param after zero: never */
    public static Optional<MetadataCommand> due(MetadataImage image, Duration after, long nowMs) {
        long since = image.clusterNodes().raisableSinceMs();
        if (since == 0 || after.isZero() || nowMs - since < after.toMillis()) {
            return Optional.empty();
        }
        return Optional.of(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.highest(image)))
                .build());
    }
}
