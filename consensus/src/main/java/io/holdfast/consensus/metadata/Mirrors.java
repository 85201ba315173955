package io.holdfast.consensus.metadata;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.BackupSources;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Mirror;
import io.holdfast.v1.MirrorRole;
import org.jspecify.annotations.Nullable;

/** The states of a {@link TopicRole#COPY}. See docs/design/backups.md. */
public final class Mirrors {
    private Mirrors() {}

    /** Whether the topic is read-only until its restore ends. */
    public static boolean isRestoring(@Nullable TopicRow topic) {
        return topic != null
                && isReadOnly(topic)
                && BackupSources.isBackup(topic.getMirror().getSource());
    }

    /** Whether the topic is yet to get the last state of an original. A topic that was only demoted has none. */
    public static boolean isCopy(TopicRow topic) {
        return isRestoring(topic) || follows(topic) || topic.getMirror().getRole() == MirrorRole.MIRROR_ROLE_PROMOTING;
    }

    public static boolean isReadOnly(@Nullable TopicRow topic) {
        return topic != null && topic.hasMirror() && topic.getMirror().getRole() != MirrorRole.MIRROR_ROLE_PROMOTED;
    }

    /** Whether the topic is read-only, and has a cluster as its source. */
    public static boolean follows(@Nullable TopicRow topic) {
        return topic != null
                && isReadOnly(topic)
                && !topic.getMirror().getSource().isEmpty()
                && !isRestoring(topic);
    }

    /** Whether a copy's records are newer than the positions of its groups, so that it cannot tell which of them were finished. */
    public static boolean hasNewerLog(Mirror mirror) {
        boolean isForced = mirror.getSkip() > 0 && !mirror.getSource().isEmpty();
        return isForced || BackupSources.hasNewerLog(mirror.getSource());
    }

    /** Whether the source decides the group's position. Such a group delivers, pushes and expires nothing. */
    public static boolean pauses(MetadataImage image, GroupRow group) {
        TopicRow topic = image.topicIncludingDeleted(group.getTopicId());
        return topic != null
                && isReadOnly(topic)
                && topic.getMirror().getQueueGroupsList().contains(group.getName());
    }

    /** Whether the topic is a copy, and another copy from the same cluster or backup is being promoted. */
    public static boolean awaitsPromotions(MetadataImage image, long topicId) {
        TopicRow topic = image.topicIncludingDeleted(topicId);
        String source = topic == null ? "" : topic.getMirror().getSource();
        String cluster = source.substring(0, source.lastIndexOf('/') + 1);
        return !cluster.isEmpty()
                && image.topics().values().stream()
                        .map(TopicRow::getMirror)
                        .anyMatch(other -> other.getRole() == MirrorRole.MIRROR_ROLE_PROMOTING
                                && other.getSource().startsWith(cluster));
    }

    /** Whether a mirror that knows this epoch may write to the topic. */
    public static boolean accepts(@Nullable TopicRow topic, long epoch) {
        return topic != null && isReadOnly(topic) && topic.getMirror().getEpoch() == epoch;
    }

    /** @throws Refusal unless the topic {@link #accepts} the epoch */
    public static void checkEpoch(@Nullable TopicRow topic, long epoch) {
        if (!accepts(topic, epoch)) {
            throw roleChanged();
        }
    }

    public static Refusal roleChanged() {
        return Refusal.of(
                ErrorReason.ERROR_REASON_VERSION_MISMATCH, "describe the mirror again: the topic has another role");
    }
}
