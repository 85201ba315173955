package io.holdfast.protocols.rocketmq;

import com.google.common.math.IntMath;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.PullGroups;
import io.holdfast.node.gateway.PulledPartition;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.WallClock;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicConfig;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Stores the messages that a group has failed to consume: with a delay in its retry topic, and in the end as dead letters. Any thread. */
record Retries(PullGroups groups, TopicConfig config) {
    static final int RETRIES_DEFAULT = 16;

    private static final int SEND_BACK = 36;
    private static final int FIRST_LEVEL = 3;
    private static final String ORIGIN_TOPIC = "RETRY_TOPIC";

    void addTo(RequestTable requests) {
        requests.add(
                SEND_BACK,
                (session, request) -> session.deliver(request, context -> sendBack(session, context, request)));
    }

    /** After an error, the client sends the whole message: see {@link #resend}. */
    private CompletableFuture<Response> sendBack(
            RocketMqSession session, RequestContext context, RocketMqFrame request) {
        String group = request.text("group");
        MessagePosition position = MessagePosition.of(request.number("offset"));
        String topic = position.isRetry() ? RocketMqNames.RETRY + group : request.text("originTopic");
        PulledPartition queue = groups.partition(
                context, RocketMqNames.group(group), RocketMqNames.source(topic), position.partition());
        ReadRequest.Builder one = ReadRequest.newBuilder()
                .setStart(Start.newBuilder().setOffset(position.offset()))
                .setUntilOffset(position.offset() + 1)
                .setRecordsMax(1)
                .setBytesMax(1);
        return queue.read(
                        context,
                        one,
                        read -> read.getRecordsList().stream()
                                .map(stored -> RocketMqMessage.of(queue.topicId(), stored))
                                .filter(found -> isMeant(found, position, request.text("originMsgId", "")))
                                .findFirst()
                                .orElseThrow(() -> new RocketMqError(
                                        Response.SYSTEM_ERROR, "send the whole message: its topic no longer has it")))
                .thenCompose(failed -> {
                    // The first topic decides who may read the copy.
                    boolean keepsOrigin =
                            position.isRetry() || queue.isByGroup() || topic.equals(RocketMqNames.DLQ + group);
                    failed.properties().merge(ORIGIN_TOPIC, topic, (first, own) -> keepsOrigin ? first : own);
                    failed.properties().putIfAbsent("ORIGIN_MESSAGE_ID", position.id(session.storeHost()));
                    long level = level(
                            failed.reconsumeTimes(),
                            request.integer("maxReconsumeTimes", RETRIES_DEFAULT),
                            request.integer("delayLevel"));
                    failed.properties().put(DueTimes.LEVEL, Long.toString(level));
                    return store(
                            context,
                            group,
                            new RocketMqMessage(
                                    failed.flag(),
                                    failed.bornMs(),
                                    IntMath.saturatedAdd(failed.reconsumeTimes(), 1),
                                    failed.properties(),
                                    failed.body()),
                            level == 0);
                })
                .thenApply(stored -> Response.OK);
    }

    /** The application can have changed the message's topic, and a topic can have been created again. */
    private static boolean isMeant(RocketMqMessage found, MessagePosition position, String id) {
        return id.isEmpty()
                || id.equals(found.properties().get(RocketMqMessage.ID))
                || id.endsWith(position.id(new byte[0]));
    }

    /** The delay level of the next attempt; 0 for a dead letter. */
    static long level(int retries, int retriesMax, int wanted) {
        if (retries >= retriesMax || wanted < 0) {
            return 0;
        }
        return wanted > 0 ? wanted : (long) FIRST_LEVEL + Math.max(0, retries);
    }

    /** For a send to the retry topic of a group. Ordered consumers retry by themselves, and send only when they give up. */
    CompletableFuture<PublishResult> resend(
            RequestContext context, String group, RocketMqMessage message, int retriesMax) {
        return groups.hasLocks(context, RocketMqNames.group(group))
                .thenCompose(isOrdered ->
                        store(context, group, message, isOrdered || message.reconsumeTimes() > retriesMax));
    }

    private CompletableFuture<PublishResult> store(
            RequestContext context, String group, RocketMqMessage message, boolean isDead) {
        String origin = message.properties().get(ORIGIN_TOPIC);
        if (origin == null || origin.equals(RocketMqNames.RETRY + group) || origin.equals(RocketMqNames.DLQ + group)) {
            throw RocketMqError.illegalMessage(
                    "name the first topic of a retried message in the property " + ORIGIN_TOPIC);
        }
        groups.checkRead(context, RocketMqNames.source(origin));
        long nowMs = WallClock.millis();
        long dueMs = isDead ? nowMs : DueTimes.of(message, nowMs);
        Record.Builder record = message.toRecord();
        if (dueMs > nowMs) {
            record.setDeliverAt(Headers.timestamp(dueMs));
        }
        return groups.append(
                context,
                RocketMqNames.source((isDead ? RocketMqNames.DLQ : RocketMqNames.RETRY) + group),
                config,
                record.build());
    }

    /**
     * Users can share the name of a group, but none gets the messages of another's topics. A member skips them. Any other caller is refused,
     * because it may only have lost a permission for a while.
     *
     * @param subscribed the topics of a member that reads its own retries; otherwise empty
     */
    boolean isFor(RequestContext context, Set<String> subscribed, Map<String, String> properties) {
        String origin = properties.get(ORIGIN_TOPIC);
        if (origin == null) {
            return true;
        } // from a user who may publish to this topic itself
        try {
            groups.checkRead(context, RocketMqNames.source(origin));
            return true;
        } catch (Refusal e) {
            if (subscribed.isEmpty() || subscribed.contains(origin)) {
                throw e;
            }
            return false;
        }
    }
}
