package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.BeginHandOversCommand;
import io.holdfast.internal.v1.EndHandOverCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.PartitionName;
import io.holdfast.internal.v1.SetEngineCommand;
import io.holdfast.internal.v1.TopicRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metadata commands that move partitions to another engine (docs/design/engine-move.md). The metadata decide each hand-over exactly
 * once, so a command that is late or repeated changes nothing.
 */
final class EngineCommands {
    private final CommandContext context;

    private EngineCommands(CommandContext context) {
        this.context = context;
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        EngineCommands commands = new EngineCommands(context);
        return switch (command.getCommandCase()) {
            case SET_ENGINE -> commands.set(image, command.getSetEngine());
            case BEGIN_HAND_OVERS -> commands.begin(image, command.getBeginHandOvers());
            case END_HAND_OVER -> commands.end(image, command.getEndHandOver());
            default -> null;
        };
    }

    private MetadataImage set(MetadataImage image, SetEngineCommand command) {
        PartitionEngine target = command.getTarget();
        if (target == PartitionEngine.UNRECOGNIZED) {
            context.refuse("choose the engine ratis or shared");
            return image;
        }
        if (target == image.engines().targetOr(command.getFormedWith())) {
            return image;
        }
        List<TopicRow> topics = new ArrayList<>();
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            TopicRow.Builder row = topic.toBuilder();
            for (PartitionAssignment.Builder partition : row.getAssignmentsBuilderList()) {
                partition
                        .setEngine(Engines.of(partition.build(), command.getFormedWith()))
                        .clearHandOver();
            }
            topics.add(row.build());
        }
        context.events().add("the partitions move to the engine " + Engines.name(target));
        return image.with(
                context.index(),
                new Engines(target, context.nowMs()),
                image.section(Topics.class).with(topics));
    }

    private MetadataImage begin(MetadataImage image, BeginHandOversCommand command) {
        if (command.getTarget() != image.engines().target()) {
            return image;
        }
        MetadataImage after = image;
        for (PartitionName name : command.getPartitionsList()) {
            PartitionAssignment before = after.partition(name.getTopicId(), name.getPartition());
            if (before != null
                    && before.getHandOver() == 0
                    && before.getUnconfirmedChange() == 0
                    && before.getEngine() != command.getTarget()) {
                after = with(after, name, before.toBuilder().setHandOver(context.index()));
            }
        }
        return after;
    }

    private MetadataImage end(MetadataImage image, EndHandOverCommand command) {
        PartitionName name = command.getPartition();
        PartitionAssignment before = image.partition(name.getTopicId(), name.getPartition());
        PartitionEngine target = image.engines().target();
        if (before == null
                || target == null
                || before.getHandOver() == 0
                || before.getHandOver() != command.getHandOver()) {
            return image;
        }
        PartitionAssignment.Builder decided = before.toBuilder().clearHandOver();
        if (!command.getIsSealed()) {
            return with(image, name, decided);
        }
        MetadataImage after = with(image, name, decided.setEngine(target).setEngineSince(context.index()));
        if (after.topicsIncludingDeleted().values().stream()
                .flatMap(topic -> topic.getAssignmentsList().stream())
                .allMatch(partition -> partition.getEngine() == target)) {
            context.events().add("all partitions run on the engine " + Engines.name(target));
        }
        return after;
    }

    private MetadataImage with(MetadataImage image, PartitionName name, PartitionAssignment.Builder partition) {
        TopicRow topic = image.topicIncludingDeleted(name.getTopicId());
        if (topic == null) {
            return image;
        }
        TopicRow changed =
                topic.toBuilder().setAssignments(name.getPartition(), partition).build();
        return image.with(context.index(), image.section(Topics.class).with(changed));
    }
}
