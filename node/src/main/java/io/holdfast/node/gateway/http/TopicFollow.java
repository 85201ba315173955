package io.holdfast.node.gateway.http;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of a topic as events, for a {@link LogFollower}. It reads with the permissions of the client, and each read waits for new
 * records. All methods run in {@code inOrder}.
 */
final class TopicFollow implements LogFollower.ResponseSource {
    private static final com.google.protobuf.Duration WAIT = Durations.fromSeconds(20);
    private static final int BYTES_MAX = 256 << 10;
    private static final int BYTES_MIN = 16 << 10;

    private static final int WAITING_READ_BYTES = 2_700;
    /** Of events that are sent at once. The records that are left are read again. */
    private static final int EVENT_BYTES_MAX = 1 << 20;

    private static final int ROUND_SECONDS = 5;

    private final GatewayContext gateway;
    private final RequestContext context;
    private final Choice choice;
    private final Positions positions;
    private final MessageJson json;
    private final EventStream stream;
    private final Executor inOrder;
    private final LogFollower follower;

    private boolean ended;

    /**
     * What a client follows.
     *
     * @param partitions empty for all, also those that are added later
     * @param subjects filters; empty for all records
     */
    record Choice(String topic, Set<Integer> partitions, List<String> subjects) {}

    /**
     * @param context of the request that began the stream; its deadline does not count
     * @param positions are advanced
     */
    TopicFollow(
            GatewayContext gateway,
            RequestContext context,
            Choice choice,
            Positions positions,
            MessageJson json,
            EventStream stream) {
        this.gateway = gateway;
        this.context = context;
        this.choice = choice;
        this.positions = positions;
        this.json = json;
        this.stream = stream;
        this.inOrder = MoreExecutors.newSequentialExecutor(gateway.streamReads());
        this.follower = new LogFollower(
                Positions.PARTITIONS_MAX,
                context.connection(),
                stream::isReady,
                this::end,
                inOrder,
                Timer.of(gateway.timer()));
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
        stream.whenReady(() -> inOrder.execute(follower::resume));
        stream.closed().whenComplete((ok, failure) -> {
            rounds.cancel(false);
            inOrder.execute(this::stop);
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
        int known = view == null || !choice.partitions.isEmpty() ? 0 : view.partitionCount();
        for (int partition = 0; partition < known; partition++) {
            positions.next().putIfAbsent(partition, 0L); // added later, and read from its first record
        }
        try {
            checkCount(positions.next().size());
            positions.next().keySet().forEach(partition -> follower.add(this, partition));
            follower.resume();
        } catch (Refusal tooMany) {
            end(tooMany);
        }
    }

    @Override
    public int partitionBytes() {
        return WAITING_READ_BYTES;
    }

    @Override
    public Map<Integer, Long> next() {
        return positions.next();
    }

    @Override
    public LogFollower.@Nullable Parent parent(int partition) {
        TopicView view = gateway.catalog().find(context, positions.topicId());
        return view == null ? null : view.parent(partition);
    }

    @Override
    public CompletableFuture<ReadResponse> read(RequestContext reserving, int partition, long offset) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(partition(partition))
                .setStart(Start.newBuilder().setOffset(offset))
                .setBytesMax(Math.max(BYTES_MIN, BYTES_MAX / positions.next().size()))
                .setWait(WAIT)
                .addAllSubjects(choice.subjects)
                .build();
        return gateway.operations().call(reserving, LogServiceGrpc.getReadMethod(), request);
    }

    private TopicPartition partition(int partition) {
        return TopicPartition.newBuilder()
                .setTopic(choice.topic)
                .setTopicId(positions.topicId())
                .setPartition(partition)
                .build();
    }

    @Override
    public RequestContext nextRequest() {
        return context.withDeadline(RequestContext.DEADLINE_DEFAULT);
    }

    @Override
    public CompletableFuture<Void> readable(int partition, long offset) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Long> earliest(int partition) {
        LookupOffsetsRequest request = LookupOffsetsRequest.newBuilder()
                .addPartitions(partition(partition))
                .setAt(Start.newBuilder().setEarliest(true))
                .build();
        return gateway.operations()
                .call(nextRequest(), LogServiceGrpc.getLookupOffsetsMethod(), request)
                .thenApply(found -> {
                    PartitionOffset first = found.getOffsets(0);
                    if (first.hasError()) {
                        throw Errors.refusal(first.getError());
                    }
                    return first.getOffset();
                });
    }

    @Override
    public void send(int partition, ReadResponse response) {
        EventBatch events = new EventBatch();
        long next = response.getNextOffset();
        for (StoredRecord record : response.getRecordsList()) {
            if (events.size() > EVENT_BYTES_MAX) { // the positions can be much longer than the records
                next = record.getOffset();
                break;
            }
            positions.next().put(partition, record.getOffset() + 1);
            events.append(positions.id(), json, record);
        }
        positions.next().put(partition, next);
        stream.send(events.take());
    }

    @Override
    public void sendDeleted(int partition, long fromOffset, long untilOffset) {
        stream.send(Event.deleted(positions.id(), partition, fromOffset, untilOffset));
    }

    private void end(Refusal refusal) {
        if (!ended) {
            stop();
            stream.send(Event.last(refusal));
            stream.end();
        }
    }

    private void stop() {
        ended = true;
        follower.stop();
    }
}
