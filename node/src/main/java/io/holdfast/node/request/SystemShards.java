package io.holdfast.node.request;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.placement.TopicPlan;
import io.holdfast.record.KeyHash;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The partitions of a system topic, each of which stores the things whose names hash to it. The first use creates them. Any thread. */
public final class SystemShards {
    public static final int SHARDS = 8;

    private final ClusterState state;
    private final MetadataClient metadata;
    private final String topic;

    public SystemShards(ClusterState state, MetadataClient metadata, String topic) {
        this.state = state;
        this.metadata = metadata;
        this.topic = topic;
    }

    /** The shard of a name; null if the shards do not exist yet. */
    public @Nullable GroupId find(String name) {
        TopicRow row = state.image().topic(topic);
        if (row == null) {
            state.checkLoaded();
            return null;
        }
        return of(row, name);
    }

    /** The shard of a name. Creates the shards if they do not exist. */
    public CompletableFuture<GroupId> findOrCreate(RequestContext context, String name) {
        TopicRow row = state.image().topic(topic);
        return row != null
                ? CompletableFuture.completedFuture(of(row, name))
                : metadata.getOrCreateTopic(
                                topic,
                                image -> TopicPlan.plan(image, metadata.voters(), state, topic, SHARDS, 0, SHARDS),
                                context.left())
                        .thenApply(created -> of(created, name));
    }

    private static GroupId of(TopicRow row, String name) {
        long hash = KeyHash.of(name.getBytes(StandardCharsets.UTF_8));
        return MetadataImage.group(row, KeyHash.partition(hash, row.getAssignmentsCount()));
    }

    /** Empty if the shards do not exist yet. */
    public List<GroupId> all() {
        TopicRow row = state.image().topic(topic);
        return row == null
                ? List.of()
                : IntStream.range(0, row.getAssignmentsCount())
                        .mapToObj(shard -> MetadataImage.group(row, shard))
                        .toList();
    }
}
