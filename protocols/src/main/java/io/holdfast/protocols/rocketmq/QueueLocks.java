package io.holdfast.protocols.rocketmq;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.PullGroups;
import io.holdfast.node.gateway.PulledPartition;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The locks of ordered consumers. A lock outlives its connection, because the consumer may still be working. */
record QueueLocks(PullGroups groups) {
    /** Clients renew a lock every 20 seconds, and trust it for 30. */
    static final Duration DURATION = Duration.ofSeconds(60);

    static final int QUEUES_MAX = 4_096;

    private static final int LOCK = 41;
    private static final int UNLOCK = 42;

    void addTo(RequestTable requests) {
        requests.add(LOCK, this::lock);
        requests.add(UNLOCK, this::unlock);
    }

    private CompletableFuture<Response> lock(RocketMqSession session, RocketMqFrame request) {
        JsonNode body = request.json();
        Map<PulledPartition, JsonNode> queues = queues(session, body);
        return groups.lock(
                        session.context(), group(body), body.path("clientId").asString(""), queues.keySet(), DURATION)
                .thenApply(granted -> {
                    ObjectNode answer = JsonNodeFactory.instance.objectNode();
                    answer.putArray("lockOKMQSet")
                            .addAll(granted.stream().map(queues::get).toList());
                    return Response.of(answer);
                });
    }

    private CompletableFuture<Response> unlock(RocketMqSession session, RocketMqFrame request) {
        JsonNode body = request.json();
        return groups.unlock(
                        session.context(),
                        group(body),
                        body.path("clientId").asString(""),
                        queues(session, body).keySet())
                .thenApply(ok -> Response.OK);
    }

    /** Those that exist, or that will at their first use. */
    private Map<PulledPartition, JsonNode> queues(RocketMqSession session, JsonNode body) {
        if (body.path("mqSet").size() > QUEUES_MAX) {
            throw Refusal.invalid("lock at most " + QUEUES_MAX + " queues at once");
        }
        Map<PulledPartition, JsonNode> queues = new LinkedHashMap<>();
        for (JsonNode listed : body.path("mqSet")) {
            String topic = listed.path("topic").asString("");
            int number = listed.path("queueId").asInt(0);
            PulledPartition queue =
                    groups.partition(session.context(), group(body), RocketMqNames.source(topic), number);
            if (queue.exists() || (RocketMqNames.isOfGroup(topic) && number == 0)) {
                queues.put(queue, listed);
            }
        }
        return queues;
    }

    private static String group(JsonNode body) {
        return RocketMqNames.group(body.path("consumerGroup").asString(""));
    }
}
