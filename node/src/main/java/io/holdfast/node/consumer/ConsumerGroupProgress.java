package io.holdfast.node.consumer;

import io.holdfast.internal.v1.ConsumerGroupPositions;
import io.holdfast.internal.v1.ListPositionsRequest;
import io.holdfast.internal.v1.ListPositionsResponse;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The positions of all consumer groups of the cluster, collected from all shards. Any thread. */
public final class ConsumerGroupProgress {
    private final NodeContext node;
    private final GroupShards shards;
    private final ShardLeaders leaders;

    ConsumerGroupProgress(NodeContext node, GroupShards shards, ShardLeaders leaders) {
        this.node = node;
        this.shards = shards;
        this.leaders = leaders;
    }

    /**
     * The positions of the groups that subscribe to these topics. Fails if a shard does not answer, because its groups would be missing.
     *
     * @param topicIds empty for all topics
     */
    public CompletableFuture<List<ConsumerGroupPositions>> of(Collection<Long> topicIds) {
        return ask(ListPositionsRequest.newBuilder().addAllInTopicIds(topicIds).build());
    }

    /** The positions in all topics, also in those that the members of a gateway read without a commit so far. */
    public CompletableFuture<List<ConsumerGroupPositions>> withOutsideMembers() {
        return ask(ListPositionsRequest.newBuilder().setWithOutsideMembers(true).build());
    }

    private CompletableFuture<List<ConsumerGroupPositions>> ask(ListPositionsRequest question) {
        RequestContext context = node.ownRequest();
        List<CompletableFuture<ListPositionsResponse>> answers = shards.all().stream()
                .map(shard -> leaders.positions(context, shard, question))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(ok -> {
                    List<ConsumerGroupPositions> all = new ArrayList<>();
                    answers.forEach(answer -> all.addAll(answer.join().getPositionsList()));
                    return all;
                });
    }
}
