package io.holdfast.protocols.rocketmq;

import com.google.common.primitives.Longs;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.PullGroups;
import io.holdfast.node.gateway.PulledPartition;
import io.holdfast.node.request.Headers;
import io.holdfast.v1.Start;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The requests for the bounds of a queue, and for the offsets of groups. */
record QueueOffsets(Catalog catalog, PullGroups groups) {
    /** A new group starts at 0 in a queue that still has all its messages, up to this number. RocketMQ does so while they are in memory. */
    static final int YOUNG_MESSAGES_MAX = 1_000_000;

    /** 5.0.0, as RocketMQ numbers its versions. */
    private static final int VERSION_5 = 413;

    private static final int QUERY = 14;
    private static final int UPDATE = 15;
    private static final int SEARCH = 29;
    private static final int END = 30;
    private static final int START = 31;
    private static final Response NO_OFFSET = Response.error(22, "the group has no offset in this queue");

    void addTo(RequestTable requests) {
        requests.add(QUERY, this::query);
        requests.add(UPDATE, this::update);
        requests.add(SEARCH, (session, request) -> inQueue(session, request, queue -> search(queue, request)));
        requests.add(
                END,
                (session, request) ->
                        inQueue(session, request, queue -> end(queue).thenApply(QueueOffsets::answer)));
        requests.add(
                START,
                (session, request) ->
                        inQueue(session, request, queue -> start(queue).thenApply(QueueOffsets::answer)));
    }

    /** The queue of a request that names a group. */
    PulledPartition ofGroup(RocketMqSession session, RocketMqFrame request) {
        return groups.partition(
                session.context(),
                group(request),
                RocketMqNames.source(request.text("topic")),
                request.integer("queueId"));
    }

    static String group(RocketMqFrame request) {
        return RocketMqNames.group(request.text("consumerGroup"));
    }

    /** Clients before version 5 take each error for "no offset", and skip to the end of the queue. After a timeout they ask again. */
    private CompletableFuture<Response> query(RocketMqSession session, RocketMqFrame request) {
        return FutureFailures.caught(() -> {
                    ofGroup(session, request);
                    return inQueue(
                            session,
                            request,
                            queue -> queue.committed(group(request))
                                    .thenCompose(offset -> offset.isPresent()
                                            ? answer(offset.get()).now()
                                            : firstOffset(queue, request)));
                })
                .exceptionally(
                        failure -> request.version() >= VERSION_5 ? RocketMqError.response(failure) : Response.SENT);
    }

    private static CompletableFuture<Response> firstOffset(PulledPartition queue, RocketMqFrame request) {
        return request.text("setZeroIfNotFound", "").equals("false")
                ? NO_OFFSET.now()
                : start(queue)
                        .thenCombine(
                                end(queue),
                                (start, end) -> start == 0 && end <= YOUNG_MESSAGES_MAX ? answer(0) : NO_OFFSET);
    }

    private CompletableFuture<Response> update(RocketMqSession session, RocketMqFrame request) {
        PulledPartition queue = ofGroup(session, request);
        if (!queue.exists() && !RocketMqNames.isOfGroup(request.text("topic"))) {
            throw noQueue(request);
        }
        queue.commitLater(group(request), request.number("commitOffset"));
        return groups.flush(group(request)).thenApply(ok -> Response.OK);
    }

    static RocketMqError noQueue(RocketMqFrame request) {
        return new RocketMqError(
                Response.TOPIC_NOT_EXIST,
                "topic '" + request.text("topic") + "' has no queue " + request.integer("queueId"));
    }

    /** The first message from a time on, or with UPPER the last one up to that time. */
    private static CompletableFuture<Response> search(PulledPartition queue, RocketMqFrame request) {
        long ms = Longs.constrainToRange(request.number("timestamp"), 0, Timestamps.toMillis(Timestamps.MAX_VALUE) - 1);
        return request.text("boundaryType", "").equalsIgnoreCase("UPPER")
                ? queue.offset(Start.newBuilder().setTime(Headers.timestamp(ms + 1)))
                        .thenApply(next -> answer(Math.max(0, next - 1)))
                : queue.offset(Start.newBuilder().setTime(Headers.timestamp(ms)))
                        .thenApply(QueueOffsets::answer);
    }

    /** A queue that does not exist counts as empty. */
    private CompletableFuture<Response> inQueue(
            RocketMqSession session,
            RocketMqFrame request,
            Function<PulledPartition, CompletableFuture<Response>> question) {
        Supplier<PulledPartition> find = () -> groups.partition(
                session.context(), RocketMqNames.source(request.text("topic")), request.integer("queueId"));
        PulledPartition known = find.get();
        return known.exists()
                ? question.apply(known)
                : catalog.refreshed()
                        .thenApply(ok -> find.get())
                        .thenCompose(queue -> queue.exists()
                                ? question.apply(queue)
                                : answer(0).now());
    }

    private static CompletableFuture<Long> start(PulledPartition queue) {
        return queue.offset(Start.newBuilder().setEarliest(true));
    }

    private static CompletableFuture<Long> end(PulledPartition queue) {
        return queue.offset(Start.newBuilder().setLatest(true));
    }

    private static Response answer(long offset) {
        return Response.of(Map.of("offset", Long.toString(offset)));
    }
}
