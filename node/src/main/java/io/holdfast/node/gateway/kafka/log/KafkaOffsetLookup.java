package io.holdfast.node.gateway.kafka.log;

import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.log.RecordTimes.Found;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.log.LeaderEpochs;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.jspecify.annotations.Nullable;

/** Finds the first and the last offset of partitions that this node leads, and offsets by time. Any thread. */
public final class KafkaOffsetLookup {
    private static final short HAS_EPOCHS = 4;
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long LARGEST_TIME = -3;
    /** How much one request may read and decode to find records by their time. Its partitions get equal shares. */
    private static final int SEARCH_BYTES_MAX = 64 << 20;
    /** Includes the wait for other searches. Clients repeat a search that takes longer. */
    private static final Duration SEARCH_TIME_MAX = Duration.ofSeconds(10);

    private final NodeContext node;
    private final GatewayOperations operations;
    /** Runs one search at a time, so that searches cannot take all threads for requests. */
    private final Executor searches;

    public KafkaOffsetLookup(NodeContext node, GatewayOperations operations) {
        this.node = node;
        this.operations = operations;
        this.searches = MoreExecutors.newSequentialExecutor(node.executor());
    }

    public CompletableFuture<ListOffsetsResponseData> listOffsets(
            RequestContext context, ListOffsetsRequestData request, short version) {
        long searching = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(one -> isSearch(one.timestamp()))
                .count();
        int searchBytes = (int) Math.max(1, SEARCH_BYTES_MAX / Math.max(1, searching));
        Set<TopicPartition> named = new HashSet<>();
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        List<CompletableFuture<Boolean>> lookups = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse answers = new ListOffsetsTopicResponse().setName(topic.name());
            response.topics().add(answers);
            int epoch = version < HAS_EPOCHS
                    ? LeaderEpochs.NONE
                    : LeaderEpochs.of(node.state().image().topic(topic.name()));
            for (ListOffsetsPartition one : topic.partitions()) {
                TopicPartition partition = TopicPartition.newBuilder()
                        .setTopic(topic.name())
                        .setPartition(one.partitionIndex())
                        .build();
                CompletableFuture<Found> lookup = named.add(partition)
                        ? find(context, partition, one.timestamp(), searchBytes)
                        : CompletableFuture.failedFuture(Refusal.invalid("name each partition only once"));
                lookups.add(lookup.handle((found, failure) -> {
                    synchronized (answers) {
                        return answers.partitions().add(answer(one, epoch, found, failure));
                    }
                }));
            }
        }
        return GrpcFutures.all(lookups).thenApply(ok -> response);
    }

    private static ListOffsetsPartitionResponse answer(
            ListOffsetsPartition asked, int epoch, Found found, @Nullable Throwable failure) {
        ListOffsetsPartitionResponse answer =
                new ListOffsetsPartitionResponse().setPartitionIndex(asked.partitionIndex());
        if (failure != null) {
            return answer.setErrorCode(KafkaErrors.ofLookup(failure));
        }
        if (KafkaEpochs.isAhead(asked.currentLeaderEpoch(), epoch)) {
            return answer.setErrorCode(KafkaErrors.UNKNOWN_LEADER_EPOCH);
        }
        return answer.setOffset(found.offset())
                .setTimestamp(found.timeMs())
                .setLeaderEpoch(found.offset() < 0 ? LeaderEpochs.NONE : epoch);
    }

    private CompletableFuture<Found> find(
            RequestContext context, TopicPartition partition, long time, int searchBytes) {
        PartitionReplica replica;
        try {
            node.access().check(context, "LookupOffsets", Need.topic(Action.ACTION_DESCRIBE, partition.getTopic()));
            replica = LedReplicas.find(node.state(), partition);
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
        // The lookup also confirms that the replica has all committed records.
        CompletableFuture<Long> offset = lookUp(operations, context, partition, start(time));
        if (!isSearch(time)) {
            return offset.thenApply(found -> new Found(found, Found.NONE.timeMs()));
        }
        RequestContext search = context.withDeadline(SEARCH_TIME_MAX);
        RecordTimes times = new RecordTimes(replica.log(), searchBytes, () -> checkWanted(search));
        return offset.thenApplyAsync(
                found -> time == LARGEST_TIME
                        ? times.newest(replica.log()::offsetKeeping, found)
                        : times.firstFrom(time, found, replica.highWatermark()),
                searches);
    }

    private static void checkWanted(RequestContext search) {
        if (search.isCancelled() || System.nanoTime() - search.callerDeadlineNanos() > 0) {
            throw Refusal.of(ErrorReason.ERROR_REASON_DEADLINE_EXPIRED, "try again: the search took too long");
        }
    }

    private static boolean isSearch(long time) {
        return time != LATEST && time != EARLIEST;
    }

    /** The offset after the last record of a partition. */
    public static CompletableFuture<Long> end(
            GatewayOperations operations, RequestContext context, TopicPartition partition) {
        return lookUp(operations, context, partition, start(LATEST));
    }

    private static CompletableFuture<Long> lookUp(
            GatewayOperations operations, RequestContext context, TopicPartition partition, Start at) {
        LookupOffsetsRequest request = LookupOffsetsRequest.newBuilder()
                .addPartitions(partition)
                .setAt(at)
                .build();
        return operations
                .call(context, LogServiceGrpc.getLookupOffsetsMethod(), request)
                .thenApply(found -> {
                    PartitionOffset one = found.getOffsets(0);
                    if (one.hasError()) {
                        throw Refusal.of(
                                one.getError().getReason(), one.getError().getMessage());
                    }
                    return one.getOffset();
                });
    }

    private static Start start(long time) {
        if (time == EARLIEST) {
            return Start.newBuilder().setEarliest(true).build();
        }
        if (time == LATEST || time == LARGEST_TIME) {
            return Start.newBuilder().setLatest(true).build();
        }
        long validMs = Longs.constrainToRange(time, 0, Timestamps.toMillis(Timestamps.MAX_VALUE));
        return Start.newBuilder().setTime(Timestamps.fromMillis(validMs)).build();
    }
}
