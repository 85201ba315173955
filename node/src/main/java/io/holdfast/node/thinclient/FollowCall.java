package io.holdfast.node.thinclient;

import com.google.common.collect.Iterables;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.follow.HomeReads;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.v1.DeletedRecords;
import io.holdfast.v1.FollowRequest;
import io.holdfast.v1.FollowResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One Follow call. It finds where the partitions begin and end, with the consistency of the request, and then follows them. */
final class FollowCall extends DeliveringCall<FollowResponse> implements RequestStream<FollowRequest> {
    private static final Start LATEST = Start.newBuilder().setLatest(true).build();
    private static final Start EARLIEST = Start.newBuilder().setEarliest(true).build();

    /** Null until the first response. */
    private @Nullable Partitions partitions;

    FollowCall(RecordServices.Shared shared, RequestContext context, ResponseStream<FollowResponse> to) {
        super(shared, context, to);
    }

    @Override
    public void receive(FollowRequest request) {
        shared.refresh()
                .refreshed()
                .whenComplete((ok, stale) -> inOrder(() -> {
                    if (stale != null && !request.getConsistency().hasAny()) {
                        throw Errors.ofRead(stale);
                    }
                    try {
                        open(request);
                    } catch (Refusal refusal) {
                        throw stale == null ? refusal : Errors.ofRead(stale);
                    }
                }));
    }

    private void open(FollowRequest request) {
        ClusterState state = shared.node().state();
        TopicRow topic = state.topic(request.getTopic(), request.getTopicId());
        prefer(request.getRack());
        List<Integer> chosen = request.getPartitionsCount() == 0
                ? IntStream.range(0, topic.getAssignmentsCount()).boxed().toList()
                : request.getPartitionsList().stream().distinct().toList();
        Iterables.concat(chosen, request.getNextOffsetsMap().keySet())
                .forEach(mustExist -> state.group(topic, mustExist));
        if (request.getStart().hasOffset() && request.getNextOffsetsCount() == 0 && chosen.size() > 1) {
            throw Refusal.invalid(
                    "choose one partition, or start at earliest, latest or a time: each partition has offsets of its own");
        }
        after(
                GrpcFutures.all(chosen.stream()
                        .map(p -> MetadataImage.topicPartition(topic, p))
                        .map(partition -> checkStart(request, partition).thenCompose(ok -> find(request, partition)))
                        .toList()),
                ranges -> {
                    partitions = new Partitions(request, topic);
                    partitions.begin(ranges);
                });
    }

    private record OffsetRange(int partition, long start, long end) {}

    /**
     * Refuses an offset of the application that is after the end of the log, for which the stream would wait in silence. The offsets of an
     * earlier stream come with the id of the topic, and need no leader.
     */
    private CompletableFuture<?> checkStart(FollowRequest request, TopicPartition partition) {
        long offset = request.getNextOffsetsOrDefault(partition.getPartition(), 0);
        ReadConsistency consistency = request.getConsistency();
        if (offset == 0 || request.getTopicId() != 0 || consistency.hasAny() || consistency.hasStalenessMax()) {
            return CompletableFuture.completedFuture(null);
        }
        // The stream reports the deleted records before the first one.
        return shared.reads()
                .earliest(partition)
                .thenCompose(first -> offset > first
                        ? look(
                                request,
                                partition,
                                Start.newBuilder().setOffset(offset).build())
                        : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<OffsetRange> find(FollowRequest request, TopicPartition partition) {
        int number = partition.getPartition();
        boolean continues = request.getNextOffsetsCount() > 0;
        long reached = request.getNextOffsetsOrDefault(number, 0);
        if (continues && !request.getStopAtEnd()) {
            return CompletableFuture.completedFuture(new OffsetRange(number, reached, Long.MAX_VALUE));
        }
        Start start = request.getStart().getAtCase() == Start.AtCase.AT_NOT_SET ? EARLIEST : request.getStart();
        return look(request, partition, continues ? LATEST : start)
                .thenApply(found -> new OffsetRange(
                        number,
                        continues ? reached : found.getNextOffset(),
                        request.getStopAtEnd() ? found.getHighWatermark() : Long.MAX_VALUE));
    }

    private CompletableFuture<ReadResponse> look(FollowRequest request, TopicPartition partition, Start start) {
        ReadRequest noRecords = ReadRequest.newBuilder()
                .setPartition(partition)
                .setStart(start)
                .setUntilOffset(0)
                .setConsistency(request.getConsistency())
                .build();
        return shared.api()
                .call(
                        shared.node().ownRequest().withDeadline(HomeReads.LOOKUP_PATIENCE),
                        LogServiceGrpc.getReadMethod(),
                        noRecords);
    }

    @Override
    boolean takesRecords() {
        return true;
    }

    @Override
    void onTick() {
        if (partitions != null) {
            partitions.update();
            partitions.tick();
        }
    }

    @Override
    void keepAlive() {
        if (partitions != null) {
            offer(partitions.response().build());
            // A node that is cut off from the others has no new records either. Its client must go elsewhere.
            after(shared.refresh().refreshed(), ok -> {});
        }
    }

    @Override
    void onClose() {
        if (partitions != null) {
            partitions.stop();
        }
    }

    private final class Partitions extends DeliveredTopic {
        private final FollowRequest request;
        private final Map<Integer, Long> ends = new HashMap<>();
        private TopicRow topic;

        Partitions(FollowRequest request, TopicRow topic) {
            super(FollowCall.this, MetadataImage.topicPartition(topic, 0));
            this.request = request;
            this.topic = topic;
        }

        void begin(List<OffsetRange> ranges) {
            ranges.forEach(this::add);
            FollowCall.this.send(response().putAllNextOffsets(next()).build());
            update();
        }

        private void add(OffsetRange range) {
            next().put(range.partition, range.start);
            ends.put(range.partition, range.end);
            follower.add(this, range.partition);
        }

        /** @throws Refusal if the topic was deleted */
        void update() {
            topic = shared.node().state().topic(topic.getName(), topic.getTopicId());
            context.client().consumers().read(topic.getName());
            if (request.getPartitionsCount() == 0 && !request.getStopAtEnd()) {
                for (int added = next().size(); added < topic.getAssignmentsCount(); added++) {
                    add(new OffsetRange(added, 0, Long.MAX_VALUE));
                }
            }
            endIfComplete();
            follower.resume();
        }

        /** A partition that still waits for a complete parent has only records that come after the end. */
        private void endIfComplete() {
            if (request.getStopAtEnd()
                    && ends.keySet().stream().allMatch(p -> isComplete(LogFollower.firstToRead(this, p)))) {
                end();
            }
        }

        private boolean isComplete(int partition) {
            return next().getOrDefault(partition, 0L) >= ends.getOrDefault(partition, 0L);
        }

        FollowResponse.Builder response() {
            return FollowResponse.newBuilder().setTopicId(topic.getTopicId());
        }

        @Override
        public LogFollower.@Nullable Parent parent(int partition) {
            return LogFollower.Parent.of(topic, partition);
        }

        @Override
        void limit(ReadRequest.Builder read) {
            read.setUntilOffset(ends.getOrDefault(read.getPartition().getPartition(), 0L));
        }

        @Override
        public void send(int partition, ReadResponse read) {
            next().put(partition, read.getNextOffset());
            FollowCall.this.send(response()
                    .addAllRecords(read.getRecordsList())
                    .putNextOffsets(partition, read.getNextOffset())
                    .build());
            if (isComplete(partition)) {
                inOrder(this::endIfComplete);
            }
        }

        @Override
        void report(DeletedRecords deleted) {
            FollowCall.this.send(response()
                    .setDeleted(deleted)
                    .putNextOffsets(deleted.getPartition(), deleted.getUntilOffset())
                    .build());
        }
    }
}
