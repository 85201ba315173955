package io.holdfast.protocols.rocketmq;

import io.holdfast.node.gateway.ClientSocket;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.gateway.OversizedRecords;
import io.holdfast.node.gateway.PullGroups;
import io.holdfast.node.gateway.PulledPartition;
import io.holdfast.node.request.RequestContext;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Serves pulls. One that waits has no memory for messages, and counts for the memory of its connection. */
record Pulls(
        PullGroups groups,
        Heartbeats heartbeats,
        QueueOffsets offsets,
        Retries retries,
        OversizedRecords oversized,
        GatewayMetrics metrics) {
    private static final int PULL = 11;
    private static final int LITE_PULL = 361;
    private static final int COMMITS = 1;
    private static final int HAS_FILTER = 4;
    private static final int NO_SUBSCRIPTION = 24;
    private static final int OLD_SUBSCRIPTION = 25;
    private static final int PULL_BYTES = 2_000;
    private static final int FIELD_BYTES = 100;

    /** For the topic of a group that has not used it yet: the shortest delay of a retry. */
    private static final long UNUSED_WAIT_MS = 1_000;

    void addTo(RequestTable requests) {
        requests.add(PULL, this::pull);
        requests.add(LITE_PULL, this::pull);
    }

    private CompletableFuture<Response> pull(RocketMqSession session, RocketMqFrame request) {
        PulledPartition queue = offsets.ofGroup(session, request);
        Pull pull = Pull.of(request, permitted(session, request, queue));
        if (!queue.exists() && !RocketMqNames.isOfGroup(pull.topic())) {
            throw QueueOffsets.noQueue(request);
        }
        String group = QueueOffsets.group(request);
        if ((request.integer("sysFlag") & COMMITS) != 0) {
            queue.commitLater(group, request.number("commitOffset"));
        }
        ClientSocket socket = session.connection().socket();
        groups.members().reads(socket, group, queue);
        long bytes = heapBytes(request)
                + ((request.integer("sysFlag") & HAS_FILTER) == 0
                        ? 0
                        : pull.filter().heapBytes());
        socket.takeMemory(bytes);
        // A request that stayed open would stop its connection for the whole wait while the memory for requests is
        // short.
        session.deliver(request, context -> read(session, context, queue, pull).exceptionally(pull::failed))
                .whenComplete((sent, failure) -> socket.releaseMemory(bytes));
        return Response.SENT.now();
    }

    private static long heapBytes(RocketMqFrame request) {
        long bytes = PULL_BYTES + request.body().size() + 2L * request.remark().length();
        for (Map.Entry<String, String> field : request.fields().entrySet()) {
            bytes += FIELD_BYTES
                    + 2L * (field.getKey().length() + field.getValue().length());
        }
        return bytes;
    }

    private MessageFilter permitted(RocketMqSession session, RocketMqFrame request, PulledPartition queue) {
        MessageFilter wanted = filter(session, request);
        if (!queue.isByGroup()) {
            return wanted;
        }
        Set<String> subscribed = Pull.readsRetries(request)
                ? heartbeats
                        .of(session)
                        .subscriptions(request.text("consumerGroup"))
                        .keySet()
                : Set.of();
        RequestContext context = session.context();
        return new MessageFilter(
                wanted.text(),
                properties -> retries.isFor(context, subscribed, properties)
                        && wanted.condition().test(properties));
    }

    /** Clients check tags again, because RocketMQ compares only their hashes. So only SQL has to wait for a heartbeat. */
    private MessageFilter filter(RocketMqSession session, RocketMqFrame request) {
        String type = request.text("expressionType", MessageFilter.TAG);
        if ((request.integer("sysFlag") & HAS_FILTER) != 0) {
            return MessageFilter.parse(type, request.text("subscription", ""));
        }
        ConnectionGroups.Subscription known = heartbeats
                .of(session)
                .subscriptions(request.text("consumerGroup"))
                .get(request.text("topic"));
        if (known != null && known.version() >= request.number("subVersion", 0)) {
            return known.filter();
        }
        if (MessageFilter.isByTags(type)) {
            return MessageFilter.ALL;
        }
        throw new RocketMqError(
                known == null ? NO_SUBSCRIPTION : OLD_SUBSCRIPTION, "send a heartbeat with the subscription first");
    }

    private CompletableFuture<Response> read(
            RocketMqSession session, RequestContext context, PulledPartition queue, Pull pull) {
        if (!queue.exists() && pull.offset() == 0) {
            return new CompletableFuture<Response>()
                    .completeOnTimeout(
                            pull.within(0, 0), Math.min(pull.waitMs(), UNUSED_WAIT_MS), TimeUnit.MILLISECONDS);
        }
        return queue.read(context, pull.read(), read -> {
            groups.checkRead(context, RocketMqNames.source(pull.topic())); // a permission can end during the wait
            Pull.Page page = pull.page(read, queue.topicId(), session.storeHost(), oversized);

            metrics.delivered(session.connection(), page.messages().size());
            return page.response();
        });
    }
}
