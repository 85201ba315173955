package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupViews;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SystemShards;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Determines the shard that stores a consumer group. The shards are created together with the first group. Any thread. */
final class GroupShards {
    private final SystemShards shards;

    GroupShards(ClusterState state, MetadataClient metadata) {
        shards = new SystemShards(state, metadata, SystemTopics.CONSUMER_GROUPS);
    }

    /** @throws Refusal if there are no consumer groups yet */
    GroupId of(String consumerGroup) {
        GroupId shard = shards.find(consumerGroup);
        if (shard == null) {
            throw ConsumerGroupViews.notFound(consumerGroup);
        }
        return shard;
    }

    /** Creates the shards if they do not exist. */
    CompletableFuture<GroupId> forMember(RequestContext context, String consumerGroup) {
        return shards.findOrCreate(context, consumerGroup);
    }

    /** All shards. */
    List<GroupId> all() {
        return shards.all();
    }
}
