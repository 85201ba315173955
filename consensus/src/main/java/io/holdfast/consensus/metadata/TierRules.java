package io.holdfast.consensus.metadata;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.Start;
import io.holdfast.v1.TierStore;
import io.holdfast.v1.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * What cannot be combined with the tier. Each method returns the message of the refusal, or null. The metadata group decides, so one of two
 * racing changes fails. A change of an answer needs a feature level.
 */
public final class TierRules {
    private TierRules() {}

    public static @Nullable String ofStore(Tier tier, TierStore wanted) {
        return tier.topics().isEmpty() || tier.store().getPlace().equals(wanted.getPlace())
                ? null
                : "keep the tier in " + tier.store().getPlace()
                        + ": it can change only when all topics that have had a local limit"
                        + " are deleted, and the cluster has deleted their objects, which takes a day";
    }

    /** @param config the settings that a new or existing topic is to have */
    public static @Nullable String ofTopic(MetadataImage image, TopicRow topic, TopicConfig config) {
        if (!Tier.hasLocalLimit(config) && !image.tier().has(topic.getTopicId())) {
            return null;
        }
        String name = "topic '" + topic.getName() + "'";
        if (!image.tier().hasStore()) {
            return "run holdfast tier set first: " + name
                    + " has a local limit, but the cluster has no store for its older records";
        }
        if (!TopicRole.permits(topic, TopicUse.OFFLOAD) || topic.getDeadLettersOf() != 0) {
            return "remove the local limits: all records of " + name + " must stay on the nodes' disks";
        }
        String conflict = conflict(topic, config);
        return conflict == null
                ? null
                : "use another topic: " + name + " cannot have both " + conflict
                        + " and records in the tier, not even after its" + " local limits are removed";
    }

    private static @Nullable String conflict(TopicRow topic, TopicConfig config) {
        if (config.hasStream()) {
            return "the rules of a stream";
        }
        if (config.hasCompaction()) {
            return "compaction";
        }
        return config.getSubjectsCount() + topic.getConfig().getSubjectsCount() + topic.getEndedClaimsCount() > 0
                ? "present or former subjects"
                : null;
    }

    /** Also for a partition that joins a group. A copy keeps the records of the groups that it gets from its original. */
    public static @Nullable String ofNewGroup(MetadataImage image, TopicRow topic, String group, Start start) {
        boolean isCopied = Mirrors.isRestoring(topic)
                || (Mirrors.isReadOnly(topic)
                        && topic.getMirror().getQueueGroupsList().contains(group));
        return !image.tier().has(topic.getTopicId()) || start.hasLatest() || isCopied
                ? null
                : "start the queue group at the latest record, or use a consumer group: topic '" + topic.getName()
                        + "' moves records to the tier, where queue groups cannot read them";
    }

    /** @throws Refusal with this message, unless it is null */
    public static void check(@Nullable String refusal) {
        if (refusal != null) {
            throw Refusal.invalid(refusal);
        }
    }

    static boolean refuses(@Nullable String refusal, CommandContext context) {
        if (refusal != null) {
            context.refuse(refusal);
        }
        return refusal != null;
    }
}
