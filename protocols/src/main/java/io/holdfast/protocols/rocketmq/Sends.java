package io.holdfast.protocols.rocketmq;

import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.request.Headers;
import io.holdfast.node.subject.router.PartitionPublisher;
import io.holdfast.record.WallClock;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Stores the messages of producers. Those of one connection for one queue keep their order. */
record Sends(GatewayContext gateway, RocketMqTopics topics, Retries retries, GatewayMetrics metrics) {
    /** A larger body is not converted on the event loop. */
    private static final int QUICK_BYTES_MAX = 256 << 10;

    void addTo(RequestTable requests) {
        for (int code : List.of(SendRequest.SEND, SendRequest.SEND_SHORT, SendRequest.BATCH)) {
            requests.add(code, (session, frame) -> send(session, new SendRequest(frame)));
        }
    }

    /** A send waits for an election. An earlier error would cause a duplicate, and clients do not repeat all kinds of sends. */
    private CompletableFuture<Response> send(RocketMqSession session, SendRequest request) {
        PartitionPublisher publisher = session.publisher();
        // An asynchronous send is repeated after a broken connection, but not after an error.
        if (session.isDraining()) {
            session.resetAfterReceipts();
            return Response.SENT.now();
        }
        if (request.topic().startsWith(RocketMqNames.RETRY)) {
            return retry(session, request);
        }
        TopicView known = gateway.catalog().find(session.context(), RocketMqNames.topic(request.topic()));
        CompletableFuture<Void> pause = publisher.pause();
        CompletableFuture<TopicView> topic;
        if (known == null || request.queue() >= known.partitionCount()) {
            topic = topics.ensure(session.context(), request.topic(), request.queuesOfNewTopic());
        } else if (pause != null
                || request.isCompressed()
                || request.frame().body().size() > QUICK_BYTES_MAX) {
            topic = CompletableFuture.completedFuture(known);
        } else {
            return store(session, request, known);
        }
        CompletableFuture<TopicView> ready = pause == null ? topic : pause.thenCompose(ok -> topic);
        CompletableFuture<CompletableFuture<Response>> accepted =
                ready.thenApplyAsync(found -> store(session, request, found), gateway.executor());
        session.connection().pauseUntil(accepted);
        return accepted.thenCompose(stored -> stored);
    }

    private CompletableFuture<Response> retry(RocketMqSession session, SendRequest request) {
        if (request.isBatch()) {
            throw RocketMqError.illegalMessage("send retries one by one, not in a batch");
        }
        String group = request.topic().substring(RocketMqNames.RETRY.length());
        int retriesMax = request.maxReconsumeTimes(Retries.RETRIES_DEFAULT);
        CompletableFuture<PublishResult> stored = CompletableFuture.supplyAsync(request::messages, gateway.executor())
                .thenCompose(messages -> retries.resend(session.context(), group, messages.get(0), retriesMax));
        session.connection().pauseUntil(stored);
        metrics.published(session.connection(), 1);
        return stored.thenApply(result -> receipt(session, List.of(result), ""));
    }

    private CompletableFuture<Response> store(RocketMqSession session, SendRequest request, TopicView topic) {
        List<Record> records = request.messages().stream()
                .map(message -> toRecord(session, request, message, topic))
                .toList();
        Record first = records.get(0);
        boolean isHalf = !first.getPreparedBy().isEmpty();
        int queue = request.queue();
        if (isHalf) { // so the partition recognizes a repeated send
            queue = Math.floorMod(first.getMessageId().hashCode(), topic.partitionCount());
        } else if (queue < 0) {
            queue = ThreadLocalRandom.current().nextInt(topic.partitionCount());
        }
        if (gateway.catalog().isCutOff() && topic.isUnreachable(queue)) {
            throw new RocketMqError(Response.SYSTEM_ERROR, "use another broker: this node cannot reach a majority");
        }
        if (isHalf) {
            session.halfMessages().expectQuestions(first.getPreparedBy());
        }
        CompletableFuture<List<PublishResult>> stored = session.publisher().publish(topic.name(), queue, records);
        metrics.published(session.connection(), records.size());

        String id = first.getMessageId();
        return stored.thenApply(
                results -> isHalf ? session.halfMessages().receipt(results.get(0), id) : receipt(session, results, id));
    }

    private static Record toRecord(
            RocketMqSession session, SendRequest request, RocketMqMessage message, TopicView topic) {
        if (message.properties().containsKey("TIMER_DEL_UNIQKEY")) {
            throw RocketMqError.unsupported("the recall of messages");
        }
        if (!message.wasConsumed()) { // otherwise its request is that of another client
            message.properties()
                    .computeIfPresent(ReplyRouter.CLIENT, (name, clientId) -> session.expectReplies(clientId));
        }
        Record.Builder record = message.toRecord();
        long nowMs = WallClock.millis();
        long dueMs = DueTimes.of(message, nowMs);
        // A message that a consumer sends again with a delay still has the mark of its transaction.
        if (Boolean.parseBoolean(message.properties().get(HalfMessages.MARK))
                && !(message.reconsumeTimes() > 0 && dueMs > nowMs)) {
            record.setPreparedBy(message.properties().getOrDefault(HalfMessages.GROUP, request.producerGroup()));
            if (record.getPreparedBy().isEmpty() || dueMs > nowMs) {
                throw RocketMqError.illegalMessage("send a half message with a producer group, and without a delay");
            }
        } else if (dueMs > nowMs) {
            record.setDeliverAt(Headers.timestamp(dueMs));
        }
        ReusedIds.distinguish(message, record, topic.config());
        Record built = record.build();
        if (request.isBatch() && RecordConversion.isScheduled(built)) {
            throw RocketMqError.illegalMessage("send delayed messages and half messages one by one, not in a batch");
        }
        return built;
    }

    /** A delayed message has no offset yet, and gets 0. */
    private static Response receipt(RocketMqSession session, List<PublishResult> results, String messageId) {
        StringJoiner ids = new StringJoiner(",");
        results.forEach(result ->
                ids.add(new MessagePosition(false, result.getPartition(), result.getOffset()).id(session.storeHost())));
        return Response.receipt(
                ids.toString(), results.get(0).getPartition(), results.get(0).getOffset(), messageId);
    }
}
