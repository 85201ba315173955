package io.holdfast.node.log.follow;

import com.google.protobuf.util.Durations;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.IntactReplicas;
import io.holdfast.node.metadata.MissingMajority;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.LookupOffsetsResponse;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadLastValuesRequest;
import io.holdfast.v1.ReadLastValuesResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The reads that a node makes for all its subscribers, on its own behalf: callers have checked the permissions. It bounds how many are in
 * progress. Reads of local replicas have a limit of their own, so that they do not wait for a node that does not answer. Any thread.
 */
public final class HomeReads {
    private static final int LOCAL_READS_MAX = 16;
    private static final int REMOTE_READS_MAX = 64;
    private static final int LOOKUPS_MAX = 64;
    /** A partition without a leader occupies a turn for this long, and is then known as silent. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** How long a new subscription waits for the leaders of its partitions. */
    public static final Duration LOOKUP_PATIENCE = Duration.ofSeconds(10);

    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final ReadConsistency ANY =
            ReadConsistency.newBuilder().setAny(true).build();

    private final NodeContext node;
    private final ApiCalls calls;
    private final ConcurrencyLimit local;
    private final ConcurrencyLimit remote;
    private final ConcurrencyLimit lookups;
    /** These can wait for the tier. */
    private final ConcurrencyLimit lookupsByTime;

    private final SilentPartitions silent;

    public HomeReads(NodeContext node, ApiCalls calls) {
        this.node = node;
        this.calls = calls;
        this.local = new ConcurrencyLimit(LOCAL_READS_MAX, node.executor());
        this.remote = new ConcurrencyLimit(REMOTE_READS_MAX, node.executor());
        this.lookups = new ConcurrencyLimit(LOOKUPS_MAX, node.executor());
        this.lookupsByTime = new ConcurrencyLimit(LOOKUPS_MAX, node.executor());
        this.silent = new SilentPartitions(partition ->
                readOne(partition, Start.newBuilder().setLatest(true).build()));
    }

    /** A read for a {@link LogFollower}. The request has no consistency. It waits neither for records nor for the tier. */
    public CompletableFuture<ReadResponse> follow(ReadRequest request) {
        return follow(request, MemoryGrant.upTo(Long.MAX_VALUE));
    }

    /** The same within memory that the caller has reserved, so that no read waits for memory while it has a turn. */
    public CompletableFuture<ReadResponse> follow(ReadRequest request, MemoryGrant grant) {
        return read(request, grant).exceptionally(failure -> {
            throw whileTopicExists(
                    MissingMajority.explain(node.state(), request.getPartition(), Errors.ofRead(failure)));
        });
    }

    /** A subscription outlives its homes. It stops following one when this node's metadata say that the topic was deleted. */
    private static Refusal whileTopicExists(Refusal refusal) {
        return switch (refusal.reason()) {
            case ERROR_REASON_TOPIC_NOT_FOUND, ERROR_REASON_TOPIC_DELETED ->
                Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, refusal.message());
            default -> refusal;
        };
    }

    /** The first offset that is still stored. */
    public CompletableFuture<Long> earliest(TopicPartition partition) {
        return offset(partition, Start.newBuilder().setEarliest(true).build());
    }

    /** Fails with UNAVAILABLE if the leader does not answer. */
    public CompletableFuture<Long> offset(TopicPartition partition, Start at) {
        return lookup(List.of(partition), at, wanted -> !isSilent(wanted)).thenApply(found -> {
            if (found.isEmpty()) {
                throw MissingMajority.explain(node.state(), partition, SilentPartitions.noLeader());
            }
            return found.get(0).getOffset();
        });
    }

    /** By partition. None if the topic was deleted. Fails with UNAVAILABLE if a leader does not answer. */
    public CompletableFuture<List<Long>> offsets(long topicId, Start at) {
        TopicRow topic = node.state().image().topic(topicId);
        if (topic == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<TopicPartition> partitions = IntStream.range(0, topic.getAssignmentsCount())
                .mapToObj(partition -> MetadataImage.topicPartition(topic, partition))
                .toList();
        return lookup(partitions, at, all -> true).handle((found, failure) -> {
            if (failure == null && found.size() == partitions.size()) {
                return found.stream().map(PartitionOffset::getOffset).toList();
            }
            if (node.state().image().topic(topicId) == null) {
                return List.of();
            }
            Refusal refusal = Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again in a moment: a partition of topic '" + topic.getName() + "' does not answer");
            for (TopicPartition partition : partitions) {
                refusal = MissingMajority.explain(node.state(), partition, refusal);
            }
            throw refusal;
        });
    }

    private CompletableFuture<ReadResponse> read(ReadRequest request, MemoryGrant grant) {
        if (replica(request.getPartition()) == null) {
            return ofLeader(request.getPartition(), LogServiceGrpc.getReadMethod(), request, grant);
        }
        ReadRequest ofAny = request.toBuilder().setConsistency(ANY).build();
        // The offset can come from a replica that is ahead of this one.
        return ofLocal(LogServiceGrpc.getReadMethod(), ofAny, grant)
                .exceptionallyCompose(
                        failure -> Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                                ? ofLeader(request.getPartition(), LogServiceGrpc.getReadMethod(), request, grant)
                                : CompletableFuture.failedFuture(failure));
    }

    /** A read that sees all records which were acknowledged before it. */
    public CompletableFuture<ReadResponse> ofLeader(ReadRequest request) {
        return ofLeader(request.getPartition(), LogServiceGrpc.getReadMethod(), request, MemoryGrant.UNLIMITED);
    }

    public CompletableFuture<ReadLastValuesResponse> lastValues(ReadLastValuesRequest request, MemoryGrant grant) {
        PartitionReplica replica = replica(request.getPartition());
        return replica != null && replica.stableOffset() >= request.getUntilOffset()
                ? ofLocal(
                        LogServiceGrpc.getReadLastValuesMethod(),
                        request.toBuilder().setConsistency(ANY).build(),
                        grant)
                : ofLeader(request.getPartition(), LogServiceGrpc.getReadLastValuesMethod(), request, grant);
    }

    /**
     * The offsets that were found. Fails if no replica can read a partition.
     *
     * @param isWanted asked for each partition when the turn has come
     */
    public CompletableFuture<List<PartitionOffset>> lookup(
            List<TopicPartition> partitions, Start at, Predicate<TopicPartition> isWanted) {
        return (at.hasTime() ? lookupsByTime : lookups)
                .run(() -> lookUpNow(partitions.stream().filter(isWanted).toList(), at))
                .thenCompose(results -> checkDamage(results, at)
                        .thenApply(ok -> results.stream()
                                .filter(result -> !result.hasError())
                                .toList()));
    }

    private CompletableFuture<List<PartitionOffset>> lookUpNow(List<TopicPartition> partitions, Start at) {
        if (partitions.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        LookupOffsetsRequest request = LookupOffsetsRequest.newBuilder()
                .addAllPartitions(partitions)
                .setAt(at)
                .build();
        return calls.call(
                        node.ownRequest().withDeadline(LOOKUP_PATIENCE),
                        LogServiceGrpc.getLookupOffsetsMethod(),
                        request)
                .thenApply(LookupOffsetsResponse::getOffsetsList)
                .orTimeout(LOOKUP_PATIENCE.plus(PATIENCE).toSeconds(), TimeUnit.SECONDS)
                .whenComplete((results, failure) -> {
                    for (int i = 0; i < partitions.size(); i++) {
                        silent.failed(
                                partitions.get(i),
                                failure == null
                                        ? Errors.refusal(results.get(i).getError())
                                        : SilentPartitions.noLeader());
                    }
                });
    }

    /** A lookup asks one replica, and a read asks all. */
    private CompletableFuture<Void> checkDamage(List<PartitionOffset> results, Start at) {
        return CompletableFuture.allOf(results.stream()
                .filter(result -> result.getError().getReason() == ErrorReason.ERROR_REASON_DATA_DAMAGED)
                .map(result -> readOne(result.getPartition(), at).handle((response, failure) -> {
                    if (failure != null && IntactReplicas.isDamagedEverywhere(Errors.refusal(failure))) {
                        throw Errors.ofRead(failure);
                    }
                    return result;
                }))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<ReadResponse> readOne(TopicPartition partition, Start at) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(partition)
                .setStart(at)
                .setRecordsMax(1)
                .setBytesMax(1)
                .build();
        return calls.call(node.ownRequest().withDeadline(PATIENCE), LogServiceGrpc.getReadMethod(), request);
    }

    /** Whether it is useless to ask the leader of a partition now. */
    public boolean isSilent(TopicPartition partition) {
        return silent.isSilent(partition);
    }

    private <Q, R> CompletableFuture<R> ofLeader(
            TopicPartition partition, MethodDescriptor<Q, R> method, Q request, MemoryGrant grant) {
        return silent.call(
                partition,
                remote,
                () -> calls.call(node.ownRequest().withDeadline(PATIENCE).withAllowance(grant), method, request));
    }

    private <Q, R> CompletableFuture<R> ofLocal(MethodDescriptor<Q, R> method, Q request, MemoryGrant grant) {
        return local.run(
                () -> calls.call(node.ownRequest().withDeadline(PATIENCE).withAllowance(grant), method, request));
    }

    /** Waits some seconds for the record at an offset, without a turn. Completes with whether the record has come. */
    CompletableFuture<Boolean> await(TopicPartition partition, long offset) {
        PartitionReplica replica = replica(partition);
        if (replica != null) {
            CompletableFuture<Boolean> woken = new CompletableFuture<>();
            Runnable stopWaiting = replica.whenReadable(offset, () -> woken.complete(true));
            return woken.completeOnTimeout(false, WAIT.toSeconds(), TimeUnit.SECONDS)
                    .thenApply(ignored -> {
                        stopWaiting.run();
                        return replica.stableOffset() > offset;
                    });
        }
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(partition)
                .setStart(Start.newBuilder().setOffset(offset))
                .setRecordsMax(1)
                .setBytesMax(1)
                .setWait(Durations.fromSeconds(WAIT.toSeconds()))
                .build();
        return calls.call(node.ownRequest().withDeadline(WAIT.plus(PATIENCE)), LogServiceGrpc.getReadMethod(), request)
                .thenApply(response -> response.getHighWatermark() > offset);
    }

    private @Nullable PartitionReplica replica(TopicPartition partition) {
        PartitionReplica replica =
                node.state().replica(GroupId.ofPartition(partition.getTopicId(), partition.getPartition()));
        return replica == null || !node.state().servesReads(replica) ? null : replica;
    }
}
