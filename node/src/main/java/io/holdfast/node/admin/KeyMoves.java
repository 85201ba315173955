package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.Isolation;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ListScheduledRequest;
import io.holdfast.v1.ScheduleServiceGrpc;
import java.util.concurrent.CompletableFuture;

/** Guards the keys of a topic with Kafka's partitioner. New partitions move them without a split, so no reader waits for their older records. */
record KeyMoves(NodeContext node, LogServices log, ApiCalls api) {
    /** Fails if the topic has had a record, also a scheduled or prepared one, or one of an open transaction. */
    CompletableFuture<Void> checkIsUnused(RequestContext context, TopicRow topic) {
        RequestContext own = node.ownRequest().withDeadline(context.left());
        ListScheduledRequest waiting = ListScheduledRequest.newBuilder()
                .setTopic(topic.getName())
                .setPageSize(1)
                .build();
        // In this order, no record is missed on its way into the log.
        return api.call(own, ScheduleServiceGrpc.getListScheduledMethod(), waiting)
                .thenCompose(scheduled -> log.ends(context, topic, Isolation.UNCOMMITTED)
                        .thenAccept(ends -> {
                            if (scheduled.getTotalRecords() > 0 || ends.stream().anyMatch(end -> end > 0)) {
                                throw refusal(topic);
                            }
                        }));
    }

    private static Refusal refusal(TopicRow topic) {
        return Refusal.invalid(
                "accept that keys move with --move-keys (move_keys in the API), or create a larger topic: '"
                        + topic.getName()
                        + "' has Kafka's partitioner, so most keys would leave their older records behind."
                        + " They would lose their order, and compaction would keep their old values");
    }
}
