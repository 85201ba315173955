package io.holdfast.protocols.mqtt.retained;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.retained.ReplacedRows;
import io.holdfast.consensus.retained.RetainedSearch;
import io.holdfast.consensus.retained.RetainedTable;
import io.holdfast.internal.v1.ReadRetainedRequest;
import io.holdfast.internal.v1.ReadRetainedResponse;
import io.holdfast.internal.v1.RetainAttempt;
import io.holdfast.internal.v1.RetainChange;
import io.holdfast.internal.v1.RetainCommand;
import io.holdfast.internal.v1.RetainReply;
import io.holdfast.internal.v1.RetainResult;
import io.holdfast.internal.v1.RetainedNodeServiceGrpc;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.WriteRetainedRequest;
import io.holdfast.internal.v1.WriteRetainedResponse;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.OnDemandTopic;
import io.holdfast.node.subject.router.RecentMetadata;
import io.holdfast.record.KeyHash;
import io.holdfast.v1.TopicConfig;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * The partitions that have the retained MQTT messages, wherever their leaders are. The first write creates them, and their number never
 * changes. Any thread; no method blocks.
 */
final class RetainedShards implements ChangeSender.Shards {
    /** The time of one attempt. A leader that is cut off may never answer. */
    private static final Duration ATTEMPT = Duration.ofSeconds(5);

    private final NodeContext node;
    private final AppendValidator appends;
    private final RecentMetadata recentMetadata;
    private final OnDemandTopic topic;
    private final long run = ThreadLocalRandom.current().nextLong();
    private final AtomicLong writes = new AtomicLong();

    RetainedShards(NodeContext node, AppendValidator appends, RecentMetadata recentMetadata) {
        this.node = node;
        this.appends = appends;
        this.recentMetadata = recentMetadata;
        topic = new OnDemandTopic(node, SystemTopics.RETAINED, TopicConfig.getDefaultInstance());
    }

    /** What other nodes ask this one. */
    ApiService service(UndeliveredMessages undelivered) {
        return ApiService.of(RetainedNodeServiceGrpc.getServiceDescriptor())
                .unary(RetainedNodeServiceGrpc.getWriteRetainedMethod(), (context, request) -> writeHere(request))
                .unary(RetainedNodeServiceGrpc.getReadRetainedMethod(), this::readHere)
                .unary(
                        RetainedNodeServiceGrpc.getAwaitDeliveryMethod(),
                        (context, request) -> undelivered.awaitHere(request))
                .build();
    }

    /** Completes with false if no message was ever retained. */
    CompletableFuture<Boolean> exists() {
        if (topic.find() != null) {
            return CompletableFuture.completedFuture(true);
        }
        return recentMetadata.ensure().thenApply(ok -> {
            node.state().checkLoaded();
            return topic.find() != null;
        });
    }

    /** Stored rows depend on this function. */
    static int shardOf(String subject, int shards) {
        return KeyHash.partition(KeyHash.of(subject.getBytes(StandardCharsets.UTF_8)), shards);
    }

    @Override
    public CompletableFuture<Integer> count() {
        return topic.ensure().thenApply(TopicRow::getAssignmentsCount);
    }

    @Override
    public CompletableFuture<List<RetainResult>> write(int shard, List<RetainChange> changes) {
        WriteRetainedRequest request = WriteRetainedRequest.newBuilder()
                .setShard(shard)
                .addAllChanges(changes)
                .setAttempt(RetainAttempt.newBuilder()
                        .setNode(node.state().nodeId())
                        .setRun(run)
                        .setNumber(writes.incrementAndGet()))
                .build();
        return GrpcFutures.outsideRequest(() -> node.forwarder()
                        .run(
                                attempt(),
                                group(shard),
                                () -> writeHere(request),
                                leader -> RetainedNodeServiceGrpc.newFutureStub(leader)
                                        .writeRetained(request)))
                .thenApply(response -> response.getReply().getResultsList());
    }

    /** On a full disk, messages can still be deleted, and replaced by ones that are no larger. */
    private CompletableFuture<WriteRetainedResponse> writeHere(WriteRetainedRequest request) {
        boolean isDiskFull = appends.isDiskFull();
        RetainCommand command = RetainCommand.newBuilder()
                .addAllChanges(request.getChangesList())
                .setAttempt(request.getAttempt())
                .setBytesMax(isDiskFull ? 0 : node.config().limits().retainedBytesMax() / row().getAssignmentsCount())
                .build();
        PartitionReplica replica = appends.leaderReplica(group(request.getShard()));
        return replica.activate()
                .thenCompose(
                        ok -> replica.propose(RetainedTable.TYPE, completed(command, replica), RetainReply.parser()))
                .thenApply(reply -> WriteRetainedResponse.newBuilder()
                        .setReply(isDiskFull ? ofFullDisk(reply) : reply)
                        .build());
    }

    /** A withdrawal is alone in its command. */
    private static RetainCommand completed(RetainCommand command, PartitionReplica replica) {
        if (!command.getChanges(0).hasWithdraws()) {
            return command;
        }
        ReplacedRows replaced =
                replica.ask(RetainedTable.TYPE, RetainedTable::replaced, hibernated -> new ReplacedRows());
        return command.toBuilder()
                .setChanges(0, replaced.complete(command.getChanges(0)))
                .build();
    }

    private static RetainReply ofFullDisk(RetainReply reply) {
        RetainReply.Builder answer = RetainReply.newBuilder();
        for (RetainResult result : reply.getResultsList()) {
            answer.addResults(
                    result == RetainResult.RETAIN_RESULT_FULL ? RetainResult.RETAIN_RESULT_DISK_FULL : result);
        }
        return answer.build();
    }

    /** Like {@link #exists}, by the metadata that this node has. */
    boolean isKnown() {
        return topic.find() != null;
    }

    /** Like {@link #read}, without a leader. The shards must exist. */
    CompletableFuture<ReadRetainedResponse> readAnyReplica(ReadRetainedRequest request) {
        return search(request, part -> ask(attempt().withAnyReplica(true), part));
    }

    /** Fails with a refusal. */
    CompletableFuture<ReadRetainedResponse> read(ReadRetainedRequest request) {
        return exists().thenCompose(exists -> exists
                ? search(request, part -> askLeader(part, true))
                : CompletableFuture.completedFuture(ReadRetainedResponse.getDefaultInstance()));
    }

    private CompletableFuture<ReadRetainedResponse> search(
            ReadRetainedRequest request, Function<ReadRetainedRequest, CompletableFuture<ReadRetainedResponse>> ask) {
        return ShardedSearch.run(
                request,
                row().getAssignmentsCount(),
                (shard, part) -> GrpcFutures.outsideRequest(
                        () -> ask.apply(part.toBuilder().setShard(shard).build())));
    }

    /** @param mayRepeat the forwarder does not repeat a call to a leader that has died meanwhile */
    private CompletableFuture<ReadRetainedResponse> askLeader(ReadRetainedRequest request, boolean mayRepeat) {
        return ask(attempt(), request)
                .exceptionallyCompose(failure ->
                        mayRepeat ? askLeader(request, false) : CompletableFuture.failedFuture(Errors.ofRead(failure)));
    }

    private CompletableFuture<ReadRetainedResponse> ask(RequestContext context, ReadRetainedRequest request) {
        return node.forwarder()
                .read(
                        context,
                        group(request.getShard()),
                        () -> readHere(context, request),
                        leader -> RetainedNodeServiceGrpc.newFutureStub(leader).readRetained(request),
                        ReadRetainedResponse.getDefaultInstance());
    }

    private CompletableFuture<ReadRetainedResponse> readHere(RequestContext context, ReadRetainedRequest request) {
        return appends.readableReplica(context, group(request.getShard()))
                .thenApplyAsync(replica -> RetainedSearch.of(replica, request), node.executor());
    }

    private RequestContext attempt() {
        return node.ownRequest().withDeadline(ATTEMPT);
    }

    private GroupId group(int shard) {
        return node.state().group(row(), shard);
    }

    private TopicRow row() {
        return node.state().topic(SystemTopics.RETAINED);
    }
}
