package io.holdfast.consensus.metadata;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.TierMetadataCommand;
import io.holdfast.internal.v1.TierSection;
import io.holdfast.internal.v1.TieredTopicRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.TierStore;
import io.holdfast.v1.TopicConfigOrBuilder;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The store of the cluster's objects, and the topics that can have objects there. Immutable.
 *
 * @param store the default instance if there is none
 * @param topics by id, also deleted ones until their objects are deleted
 * @param adoptedBy the id of the cluster when it last took over the objects of its earlier ids
 */
public record Tier(TierStore store, ImmutableSortedMap<Long, TieredTopicRow> topics, String adoptedBy)
        implements MetadataSection {
    static final Tier EMPTY = of(MetadataImageRow.getDefaultInstance());

    static Tier of(MetadataImageRow snapshot) {
        TierSection section = snapshot.getTier();
        return new Tier(
                section.getStore(),
                ImmutableSortedMap.copyOf(Maps.uniqueIndex(section.getTopicsList(), TieredTopicRow::getTopicId)),
                section.getAdoptedBy());
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        if (!equals(EMPTY)) {
            snapshot.getTierBuilder()
                    .setStore(store)
                    .addAllTopics(topics.values())
                    .setAdoptedBy(adoptedBy);
        }
    }

    public boolean hasStore() {
        return !store.getPlace().isEmpty();
    }

    /** Whether the topic has or had a local limit. */
    public boolean has(long topicId) {
        return topics.containsKey(topicId);
    }

    public static boolean hasLocalLimit(TopicConfigOrBuilder config) {
        return config.hasRetainLocalFor() || config.hasRetainLocalBytes();
    }

    /** Whether a cluster may delete the objects whose names begin with this id. A recovered cluster can be a copy of one that runs. */
    public boolean mayDelete(String clusterId, String writerId) {
        return writerId.equals(clusterId)
                || (adoptedBy.equals(clusterId) && ClusterIds.isSuperseded(writerId, clusterId));
    }

    /** After a topic was created or changed. */
    Tier with(TopicRow topic) {
        return hasLocalLimit(topic.getConfig()) && !has(topic.getTopicId())
                ? with(TieredTopicRow.newBuilder()
                        .setTopicId(topic.getTopicId())
                        .build())
                : this;
    }

    Tier withDeleted(long topicId, long nowMs) {
        return has(topicId)
                ? with(TieredTopicRow.newBuilder()
                        .setTopicId(topicId)
                        .setDeletedMs(nowMs)
                        .build())
                : this;
    }

    private Tier with(TieredTopicRow row) {
        Map<Long, TieredTopicRow> rows = new HashMap<>(topics);
        rows.put(row.getTopicId(), row);
        return new Tier(store, ImmutableSortedMap.copyOf(rows), adoptedBy);
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        if (!command.hasTier()) {
            return null;
        }
        Tier tier = image.tier();
        Tier after = tier.after(command.getTier(), context);
        return after.equals(tier) ? image : image.with(context.index(), after);
    }

    private Tier after(TierMetadataCommand command, CommandContext context) {
        return switch (command.getChangeCase()) {
            case SET_STORE -> {
                String refusal = TierRules.ofStore(this, command.getSetStore());
                if (refusal != null) {
                    context.refuse(refusal);
                    yield this;
                }
                context.events().add("the tier is in " + command.getSetStore().getPlace());
                yield new Tier(command.getSetStore(), topics, adoptedBy);
            }
            case ADOPT -> {
                context.events().add("the cluster has adopted the objects from before its recovery");
                yield new Tier(store, topics, command.getAdopt());
            }
            case SWEPT_TOPIC_ID ->
                new Tier(
                        store,
                        ImmutableSortedMap.copyOf(Maps.filterKeys(topics, id -> id != command.getSweptTopicId())),
                        adoptedBy);
            case CHANGE_NOT_SET -> this;
        };
    }
}
