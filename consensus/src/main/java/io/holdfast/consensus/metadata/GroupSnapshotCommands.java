package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.GroupSnapshotCommand;
import io.holdfast.internal.v1.GroupSnapshotRow;
import io.holdfast.internal.v1.GroupSnapshotUpdate;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.v1.SnapshotConfig;
import org.jspecify.annotations.Nullable;

/**
 * The metadata commands about snapshots of queue groups. A snapshot is begun, which gives it an id, and completed when its partitions have
 * saved their states. It takes its name only then, so a creation that has failed does not stand in the way of the next one.
 */
final class GroupSnapshotCommands {
    static final int SNAPSHOTS_MAX = 1000;
    static final int SNAPSHOTS_PER_TOPIC_MAX = 100;

    private final MetadataImage image;
    private final GroupSnapshots snapshots;
    private final CommandContext context;

    private GroupSnapshotCommands(MetadataImage image, CommandContext context) {
        this.image = image;
        this.snapshots = image.snapshots().without(row -> GroupSnapshots.hasExpired(row, context.nowMs()));
        this.context = context;
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        if (!command.hasGroupSnapshot()) {
            return null;
        }
        GroupSnapshots after = new GroupSnapshotCommands(image, context).apply(command.getGroupSnapshot());
        return after == image.snapshots() ? image : image.with(context.index(), after);
    }

    private GroupSnapshots apply(GroupSnapshotCommand command) {
        return switch (command.getChangeCase()) {
            case BEGIN -> begin(command.getBegin());
            case COMPLETE_ID -> complete(command.getCompleteId());
            case UPDATE -> update(command.getUpdate());
            case DELETE_ID -> without(command.getDeleteId());
            case CHANGE_NOT_SET -> snapshots;
        };
    }

    private GroupSnapshots begin(GroupSnapshotRow row) {
        if (image.topicIncludingDeleted(row.getTopicId()) == null) {
            context.refuse(MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND);
        } else if (snapshots.get(row.getSnapshot().getName()) != null) {
            context.refuse(MetadataResult.METADATA_RESULT_SNAPSHOT_EXISTS);
        } else if (snapshots.of(row.getTopicId()).size() >= SNAPSHOTS_PER_TOPIC_MAX) {
            context.refuse("delete unused snapshots: topic '"
                    + row.getSnapshot().getTopic() + "' has reached its limit of " + SNAPSHOTS_PER_TOPIC_MAX);
        } else if (snapshots.size() >= SNAPSHOTS_MAX) {
            context.refuse("delete unused snapshots: the cluster has reached its limit of " + SNAPSHOTS_MAX);
        } else {
            return with(row.toBuilder().setSnapshotId(snapshots.nextId()));
        }
        return snapshots;
    }

    private GroupSnapshots complete(long snapshotId) {
        GroupSnapshotRow row = snapshots.get(snapshotId);
        if (row == null) {
            context.refuse(MetadataResult.METADATA_RESULT_SNAPSHOT_NOT_FOUND);
            return snapshots;
        }
        if (!row.getIsComplete() && snapshots.get(row.getSnapshot().getName()) != null) {
            context.refuse(MetadataResult.METADATA_RESULT_SNAPSHOT_EXISTS);
            return without(snapshotId);
        }
        return with(row.toBuilder().setIsComplete(true));
    }

    private GroupSnapshots update(GroupSnapshotUpdate update) {
        GroupSnapshotRow row = snapshots.get(update.getSnapshotId());
        if (row == null) {
            context.refuse(MetadataResult.METADATA_RESULT_SNAPSHOT_NOT_FOUND);
            return snapshots;
        }
        GroupSnapshotRow.Builder changed = row.toBuilder();
        SnapshotConfig.Builder config = changed.getSnapshotBuilder().getConfigBuilder();
        if (update.hasExpireTime()) {
            config.setExpireTime(update.getExpireTime());
        }
        if (update.getSetsLabels()) {
            config.clearLabels().putAllLabels(update.getLabelsMap());
        }
        return with(changed);
    }

    private GroupSnapshots with(GroupSnapshotRow.Builder changed) {
        GroupSnapshotRow row = changed.build();
        context.reply().setGroupSnapshot(row);
        return snapshots.with(row);
    }

    private GroupSnapshots without(long snapshotId) {
        return snapshots.without(row -> row.getSnapshotId() == snapshotId);
    }
}
