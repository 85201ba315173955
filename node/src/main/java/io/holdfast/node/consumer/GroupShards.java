package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupViews;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.placement.TopicPlan;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.KeyHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Determines the shard that stores a consumer group. The shards are created together with the first group. Any thread. */
final class GroupShards {
    private static final int SHARDS = 8;

    private final ClusterState state;
    private final MetadataClient metadata;

    GroupShards(ClusterState state, MetadataClient metadata) {
        this.state = state;
        this.metadata = metadata;
    }

    /** @throws Refusal if there are no consumer groups yet */
    GroupId of(String consumerGroup) {
        TopicRow topic = state.image().topic(SystemTopics.CONSUMER_GROUPS);
        if (topic == null) {
            state.checkLoaded();
            throw ConsumerGroupViews.notFound(consumerGroup);
        }
        return of(topic, consumerGroup);
    }

    private static GroupId of(TopicRow topic, String consumerGroup) {
        long hash = KeyHash.of(consumerGroup.getBytes(StandardCharsets.UTF_8));
        return MetadataImage.group(topic, KeyHash.partition(hash, topic.getAssignmentsCount()));
    }

    /** Creates the shards if they do not exist. */
    CompletableFuture<GroupId> forMember(RequestContext context, String consumerGroup) {
        TopicRow topic = state.image().topic(SystemTopics.CONSUMER_GROUPS);
        return topic != null
                ? CompletableFuture.completedFuture(of(topic, consumerGroup))
                : metadata.getOrCreateTopic(SystemTopics.CONSUMER_GROUPS, this::plan, context.left())
                        .thenApply(created -> of(created, consumerGroup));
    }

    private CreateTopicCommand plan(MetadataImage image) {
        return TopicPlan.plan(image, metadata.voters(), SystemTopics.CONSUMER_GROUPS, SHARDS, 0, SHARDS);
    }

    /** All shards. */
    List<GroupId> all() {
        TopicRow topic = state.image().topic(SystemTopics.CONSUMER_GROUPS);
        List<GroupId> shards = new ArrayList<>();
        for (int p = 0; topic != null && p < topic.getAssignmentsCount(); p++) {
            shards.add(MetadataImage.group(topic, p));
        }
        return shards;
    }
}
