package io.holdfast.node.gateway.http;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.LookupOffsetsResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of a topic as events, in the order of each partition. Reads each partition on its own and waits for new records there.
 * What arrives while the client does not read is dropped and read again later, so a slow client occupies little memory. All methods run in
 * {@code inOrder}.
 */
final class TopicFollow {
    private static final com.google.protobuf.Duration WAIT = Durations.fromSeconds(20);
    private static final int BYTES_MAX = 256 << 10;
    private static final int BYTES_MIN = 16 << 10;
    /** Of events that are sent at once. The records that are left are read again. */
    private static final int CHARACTERS_MAX = 1 << 20;

    private static final int ROUND_SECONDS = 5;
    private static final long RETRY_MS_MIN = 500;

    private final GatewayContext gateway;
    private final Operation<ReadRequest, ReadResponse> read;
    private final Operation<LookupOffsetsRequest, LookupOffsetsResponse> lookup;
    private final RequestContext context;
    private final String topic;
    private final Positions positions;
    private final Set<Integer> chosen;
    private final MessageJson json;
    private final EventStream stream;
    private final Executor inOrder;
    /** Partitions that are being read, or wait to be read again. */
    private final Set<Integer> reading = new HashSet<>();

    private boolean ended;

    /**
     * @param context of the request that began the stream; its deadline does not count
     * @param positions are advanced
     * @param chosen partitions; empty for all, also those that are added later
     */
    TopicFollow(
            GatewayContext gateway,
            RequestContext context,
            String topic,
            Positions positions,
            Set<Integer> chosen,
            MessageJson json,
            EventStream stream) {
        this.gateway = gateway;
        this.read = gateway.operations().unary(LogServiceGrpc.getReadMethod());
        this.lookup = gateway.operations().unary(LogServiceGrpc.getLookupOffsetsMethod());
        this.context = context;
        this.topic = topic;
        this.positions = positions;
        this.chosen = chosen;
        this.json = json;
        this.stream = stream;
        this.inOrder = MoreExecutors.newSequentialExecutor(gateway.executor());
    }

    /** @throws Refusal if these are too many partitions for one client */
    static void checkCount(int partitions) {
        if (partitions > Positions.PARTITIONS_MAX) {
            throw Refusal.invalid("follow at most " + Positions.PARTITIONS_MAX
                    + " partitions at once: choose them with ?partitions=0&partitions=1");
        }
    }

    /** Any thread. */
    void start() {
        ScheduledFuture<?> rounds = gateway.timer()
                .scheduleWithFixedDelay(
                        () -> inOrder.execute(this::round), ROUND_SECONDS, ROUND_SECONDS, TimeUnit.SECONDS);
        stream.whenReady(() -> inOrder.execute(this::readAll));
        stream.closed().whenComplete((ok, failure) -> {
            rounds.cancel(false);
            inOrder.execute(() -> ended = true);
        });
        inOrder.execute(() -> {
            stream.send(Event.position(positions.id()));
            round();
        });
    }

    private void round() {
        if (ended) {
            return;
        }
        if (stream.isReady()) {
            stream.send(Event.HEARTBEAT);
        }
        TopicView view = gateway.catalog().find(context, positions.topicId());
        int known = view == null || !chosen.isEmpty() ? 0 : view.partitionCount();
        for (int partition = 0; partition < known; partition++) {
            positions.next().putIfAbsent(partition, 0L); // added later, and read from its first record
        }
        try {
            checkCount(positions.next().size());
            readAll();
        } catch (Refusal tooMany) {
            end(tooMany);
        }
    }

    private void readAll() {
        if (!ended && stream.isReady()) {
            TopicView view = gateway.catalog().find(context, positions.topicId());
            positions.next().forEach((partition, offset) -> {
                if (!reading.contains(partition) && mayRead(view, partition)) {
                    reading.add(partition);
                    read(partition, offset);
                }
            });
        }
    }

    /** A partition that has taken keys from another one waits for the older records of these keys. */
    private boolean mayRead(@Nullable TopicView view, int partition) {
        TopicView.Parent parent = view == null ? null : view.parent(partition);
        if (parent == null) {
            return true;
        }
        Long reached = positions.next().get(parent.partition());
        return reached == null
                || (parent.endOffset().isPresent()
                        && reached >= parent.endOffset().getAsLong());
    }

    private void read(int partition, long offset) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder()
                        .setTopic(topic)
                        .setTopicId(positions.topicId())
                        .setPartition(partition))
                .setStart(Start.newBuilder().setOffset(offset))
                .setBytesMax(Math.max(BYTES_MIN, BYTES_MAX / positions.next().size()))
                .setWait(WAIT)
                .build();
        CompletableFuture<ReadResponse> response;
        try {
            response = read.run(context.withDeadline(RequestContext.DEADLINE_DEFAULT), request);
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        response.whenCompleteAsync(
                (found, failure) -> {
                    reading.remove(partition);
                    if (ended) {
                        return;
                    }
                    if (failure != null) {
                        failed(partition, Errors.ofRead(failure));
                        return;
                    }
                    try {
                        received(partition, found);
                    } catch (RuntimeException e) {
                        // The positions may be ahead of what was sent. The client continues from its last event.
                        end(Errors.ofRead(e));
                    }
                },
                inOrder);
    }

    private void received(int partition, ReadResponse response) {
        if (response.getRecordsCount() == 0 || stream.isReady()) {
            StringBuilder events = new StringBuilder();
            long next = response.getNextOffset();
            for (StoredRecord record : response.getRecordsList()) {
                if (events.length() > CHARACTERS_MAX) { // the positions can be much longer than the records
                    next = record.getOffset();
                    break;
                }
                positions.next().put(partition, record.getOffset() + 1);
                events.append(Event.of(positions.id(), json.bytes(record)));
            }
            positions.next().put(partition, next);
            if (!events.isEmpty()) {
                stream.send(events.toString());
            }
        }
        readAll();
    }

    private void failed(int partition, Refusal refusal) {
        switch (refusal.reason()) {
            case ERROR_REASON_TOPIC_NOT_FOUND,
                    ERROR_REASON_TOPIC_DELETED,
                    ERROR_REASON_PERMISSION_DENIED,
                    ERROR_REASON_UNAUTHENTICATED,
                    ERROR_REASON_INVALID_REQUEST -> end(refusal);
            case ERROR_REASON_OFFSET_OUT_OF_RANGE -> skipDeleted(partition, refusal);
            default -> readLater(partition, refusal.retryAfter());
        }
    }

    /** The log may have deleted records that the client has not received yet. It learns which. */
    private void skipDeleted(int partition, Refusal refusal) {
        reading.add(partition);
        LookupOffsetsRequest request = LookupOffsetsRequest.newBuilder()
                .addPartitions(TopicPartition.newBuilder()
                        .setTopic(topic)
                        .setTopicId(positions.topicId())
                        .setPartition(partition))
                .setAt(Start.newBuilder().setEarliest(true))
                .build();
        lookup.run(context.withDeadline(RequestContext.DEADLINE_DEFAULT), request)
                .whenCompleteAsync(
                        (found, failure) -> {
                            reading.remove(partition);
                            long next = positions.next().getOrDefault(partition, 0L);
                            if (ended) {
                                return;
                            }
                            if (failure != null || found.getOffsets(0).hasError()) {
                                readLater(partition, null);
                                return;
                            }
                            long first = found.getOffsets(0).getOffset();
                            if (first <= next) {
                                end(refusal); // the position is beyond the end of the log
                                return;
                            }
                            if (stream.isReady()) {
                                positions.next().put(partition, first);
                                stream.send(Event.deleted(positions.id(), partition, next, first));
                            }
                            readAll();
                        },
                        inOrder);
    }

    private void readLater(int partition, @Nullable Duration after) {
        reading.add(partition);
        long millis = Math.max(RETRY_MS_MIN, after == null ? 0 : after.toMillis());
        gateway.timer()
                .schedule(
                        () -> inOrder.execute(() -> {
                            reading.remove(partition);
                            readAll();
                        }),
                        millis,
                        TimeUnit.MILLISECONDS);
    }

    private void end(Refusal refusal) {
        if (!ended) {
            ended = true;
            stream.send(Event.problem(refusal));
            stream.end();
        }
    }
}
