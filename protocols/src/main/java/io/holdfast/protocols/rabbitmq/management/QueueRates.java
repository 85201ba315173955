package io.holdfast.protocols.rabbitmq.management;

import io.holdfast.node.request.Page;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.GroupBacklog;
import io.holdfast.v1.GroupKind;
import io.holdfast.v1.ListBacklogsRequest;
import io.holdfast.v1.MetricServiceGrpc;
import io.holdfast.v1.QueueStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** The rates of logged queues, by topic and group. */
record QueueRates(Map<List<String>, GroupBacklog> backlogs) {
    static CompletableFuture<QueueRates> of(ManagementCall call, DeclaredQueue queue) {
        return queue.hasLogged()
                ? of(call, queue.getLogged().getTopic())
                : CompletableFuture.completedFuture(new QueueRates(Map.of()));
    }

    /** @param topic empty for all */
    static CompletableFuture<QueueRates> of(ManagementCall call, String topic) {
        return call.all(
                        MetricServiceGrpc.getListBacklogsMethod(),
                        token -> ListBacklogsRequest.newBuilder()
                                .setTopic(topic)
                                .setPageToken(token)
                                .build(),
                        page -> new Page<>(page.getBacklogsList(), page.getNextPageToken()))
                .thenApply(all -> new QueueRates(all.stream()
                        .filter(one -> one.getKind() == GroupKind.GROUP_KIND_QUEUE && one.hasProducedPerSecond())
                        .collect(Collectors.toMap(one -> List.of(one.getTopic(), one.getGroup()), one -> one))));
    }

    /** Adds the sums for these queues as {@code message_stats}, if any is known. A delivery counts when it is settled. */
    void addTo(ObjectNode object, List<QueueStatus> queues) {
        List<GroupBacklog> known = queues.stream()
                .map(one -> one.getQueue().getLogged())
                .flatMap(place -> Stream.ofNullable(backlogs.get(List.of(place.getTopic(), place.getGroup()))))
                .toList();
        if (!known.isEmpty()) {
            double finished = known.stream()
                    .mapToDouble(GroupBacklog::getFinishedPerSecond)
                    .sum();
            ObjectNode stats = object.putObject("message_stats");
            stats.putObject("publish_details")
                    .put(
                            "rate",
                            known.stream()
                                    .mapToDouble(GroupBacklog::getProducedPerSecond)
                                    .sum());
            stats.putObject("deliver_get_details").put("rate", finished);
            stats.putObject("ack_details").put("rate", finished);
        }
    }
}
