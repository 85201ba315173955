package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.RelayDrainsCommand;
import io.holdfast.internal.v1.RemovedRoute;
import io.holdfast.internal.v1.TopicRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps deleted topics and {@link RemovedRoutes} from feature level 4 on, until no record waits for bound queues that needs them. */
final class RelayDrainCommands {
    private RelayDrainCommands() {}

    /** Follows every command, so none has to know that it removes routes. */
    static MetadataImage keepRemovedRoutes(MetadataImage before, MetadataImage after) {
        if (before.namespaces() == after.namespaces() || !before.supports(FeatureLevel.FOURTH)) {
            return after;
        }
        List<RemovedRoute> removed = RemovedRoutes.between(before, after);
        if (!removed.isEmpty() && RelayedTopics.of(after).findAny().isEmpty()) {
            removed = List.of();
        }
        return after.with(
                after.version(),
                after.removedRoutes().with(removed, after.namespaces().root()));
    }

    /** Whether a topic that is being deleted must stay for the relay. */
    static boolean keeps(MetadataImage image, TopicRow topic) {
        return image.supports(FeatureLevel.FOURTH) && RelayedTopics.owesRecords(image, topic);
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        if (!command.hasRelayDrains()) {
            return null;
        }
        RelayDrainsCommand drains = command.getRelayDrains();
        List<TopicRow> changed = new ArrayList<>();
        for (long topicId : drains.getDrainedTopicIdsList()) {
            TopicRow drained = image.topicIncludingDeleted(topicId);
            if (drained != null) {
                changed.add(drained.toBuilder().clearDeletedHome().build());
            }
        }
        TopicRow restored = image.topicIncludingDeleted(drains.getRestoredTopicId());
        if (restored != null) {
            changed.add(restored.toBuilder().setHasRestoredRelay(true).build());
        }
        RemovedRoutes routes = image.removedRoutes();
        MetadataImage after = image.with(
                context.index(), new RemovedRoutes(routes.after(drains.getUnusedRoutesVersion()), routes.version()));
        return changed.isEmpty()
                ? after
                : DrainCommands.withoutUnusedTopics(
                        after.with(context.index(), image.section(Topics.class).with(changed)));
    }
}
