package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.FollowSourceCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.MirrorReportRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.SetMirrorRoleCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.v1.Mirror;
import io.holdfast.v1.MirrorRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The metadata commands of mirrors. */
final class MirrorCommands {
    private final MetadataImage image;
    private final CommandContext context;

    private MirrorCommands(MetadataImage image, CommandContext context) {
        this.image = image;
        this.context = context;
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        MirrorCommands commands = new MirrorCommands(image, context);
        return switch (command.getCommandCase()) {
            case FOLLOW_SOURCE -> commands.follow(command.getFollowSource());
            case SET_MIRROR_ROLE -> commands.setRole(command.getSetMirrorRole());
            case REPORT_MIRRORS ->
                commands.report(image, command.getReportMirrors().getReportsList());
            default -> null;
        };
    }

    private MetadataImage follow(FollowSourceCommand command) {
        boolean isNew = command.getEpoch() == 0;
        if (!isNew && !Mirrors.accepts(image.topicIncludingDeleted(command.getTopicId()), command.getEpoch())) {
            return mismatch();
        }
        CreateTopicCommand wanted = command.getTopic();
        MetadataImage configured = configure(wanted, isNew);
        TopicRow before = configured.topic(wanted.getName());
        if (before == null || context.reply().getResult() != MetadataResult.METADATA_RESULT_DONE) {
            return image;
        }
        TopicRow.Builder topic = before.toBuilder();
        if (wanted.hasEntry()) {
            topic.setEntry(wanted.getEntry());
        }
        if (wanted.getAssignmentsCount() > before.getAssignmentsCount()) {
            grow(topic, wanted.getAssignmentsList());
        }
        if (isNew) {
            topic.getMirrorBuilder().setRole(MirrorRole.MIRROR_ROLE_FOLLOWING).setEpoch(1);
        }
        boolean isNewSource = !command.getSource().equals(before.getMirror().getSource());
        if (isNewSource) {
            topic.getMirrorBuilder().setSourceEpoch(topic.getMirror().getEpoch());
        }
        topic.getMirrorBuilder()
                .setSource(command.getSource())
                .clearQueueGroups()
                .addAllQueueGroups(command.getQueueGroupsList());
        MetadataImage after = topic.build().equals(before) ? configured : store(configured, topic);
        if (isNewSource) {
            context.events().add("topic " + topic.getName() + " mirrors " + command.getSource());
        }
        return isNew ? beginLag(after, before) : after;
    }

    private MetadataImage beginLag(MetadataImage before, TopicRow topic) {
        return report(
                before,
                List.of(MirrorReportRow.newBuilder()
                        .setTopicId(topic.getTopicId())
                        .setCompleteMs(context.nowMs())
                        .setReportedMs(context.nowMs())
                        .build()));
    }

    private MetadataImage configure(CreateTopicCommand wanted, boolean isNew) {
        TopicCommands topics = new TopicCommands(image, context);
        if (isNew) { // a later topic can have the id of one that has left its project
            return topics.create(
                    wanted.getEntry().getDeleted()
                            ? wanted.toBuilder().clearEntry().build()
                            : wanted);
        }
        return topics.update(UpdateTopicCommand.newBuilder()
                .setName(wanted.getName())
                .setConfig(wanted.getConfig())
                .setRecordsClaims(true)
                .build());
    }

    /** The splits are those of the source, so no partition has to confirm them. */
    private void grow(TopicRow.Builder topic, List<PartitionAssignment> wanted) {
        for (int p = 0; p < wanted.size(); p++) {
            PartitionAssignment one = wanted.get(p);
            if (p == topic.getAssignmentsCount()) {
                topic.addAssignments(
                        image.engines().onTarget(image.clusterNodes().withFounders(one)));
            } else if (one.hasKeys()) {
                topic.setSplitVersion(context.index())
                        .getAssignmentsBuilder(p)
                        .setKeys(one.getKeys())
                        .setKeysVersion(context.index());
            }
        }
    }

    private MetadataImage setRole(SetMirrorRoleCommand command) {
        TopicRow topic = image.topic(command.getTopicId());
        if (topic == null || TopicRole.SHARD.isOf(topic)) {
            context.refuse(MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND);
            return image;
        }
        context.reply().setTopic(topic);
        Mirror before = topic.getMirror();
        if (before.getRole() == command.getRole()) {
            return before.getEpoch() - command.getEpoch() > 1 ? mismatch() : image;
        }
        Mirror after = before.getEpoch() == command.getEpoch() ? next(topic, command) : null;
        if (after == null) {
            return mismatch();
        }
        if (after.getRole() != MirrorRole.MIRROR_ROLE_PROMOTING) {
            context.events()
                    .add("topic " + topic.getName()
                            + (after.getRole() == MirrorRole.MIRROR_ROLE_PROMOTED ? " was promoted" : " was demoted"));
        }
        MetadataImage stored = store(image, topic.toBuilder().setMirror(after));
        return Mirrors.isReadOnly(topic) ? stored : beginLag(stored, topic);
    }

    /** Null if the role cannot follow the present one. */
    private @Nullable Mirror next(TopicRow topic, SetMirrorRoleCommand command) {
        Mirror before = topic.getMirror();
        Mirror.Builder after = before.toBuilder().setRole(command.getRole());
        boolean isPromoting = before.getRole() == MirrorRole.MIRROR_ROLE_PROMOTING;
        return switch (command.getRole()) {
            case MIRROR_ROLE_FOLLOWING -> {
                if (!isPromoting || before.getSkip() > 0) { // its log can differ from that of its source
                    after.clearSource().clearQueueGroups();
                    image.groups().of(topic.getName()).forEach(group -> after.addQueueGroups(group.getName()));
                }
                yield after.setEpoch(before.getEpoch() + 1).clearSkip().build();
            }
            case MIRROR_ROLE_PROMOTING ->
                Mirrors.isReadOnly(topic)
                        ? after.setEpoch(before.getEpoch() + 1)
                                .setSkip(command.getSkip())
                                .build()
                        : null;
            case MIRROR_ROLE_PROMOTED -> isPromoting ? after.clearQueueGroups().build() : null;
            default -> null;
        };
    }

    private MetadataImage report(MetadataImage before, List<MirrorReportRow> reports) {
        return before.with(context.index(), before.mirrorReports().with(before, reports));
    }

    private MetadataImage store(MetadataImage before, TopicRow.Builder topic) {
        context.reply().setTopic(topic.setVersion(context.index()));
        return before.with(context.index(), before.section(Topics.class).with(topic.build()));
    }

    private MetadataImage mismatch() {
        context.refuse(MetadataResult.METADATA_RESULT_VERSION_MISMATCH);
        return image;
    }
}
