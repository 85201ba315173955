package io.holdfast.node.stream;

import com.google.common.base.Utf8;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.stream.ReplicaStream;
import io.holdfast.consensus.stream.StreamFilter;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.admin.TopicOperations;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.log.StreamReads;
import io.holdfast.node.queue.IdleQueueGroups;
import io.holdfast.node.queue.QueueGroupOperations;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.CopyGapsRequest;
import io.holdfast.v1.CopyGapsResponse;
import io.holdfast.v1.DeleteRecordRequest;
import io.holdfast.v1.DeleteRecordResponse;
import io.holdfast.v1.DescribeStreamConsumerRequest;
import io.holdfast.v1.DescribeStreamConsumerResponse;
import io.holdfast.v1.DescribeStreamRequest;
import io.holdfast.v1.DescribeStreamResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ListGapsRequest;
import io.holdfast.v1.ListGapsResponse;
import io.holdfast.v1.PurgeStreamRequest;
import io.holdfast.v1.PurgeStreamResponse;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The operations of StreamService that the leader of a partition answers. Any thread. */
final class StreamOperations {
    private static final int DELETED_MAX = 10_000;
    private static final int SUBJECT_PAGE_BYTES = 1 << 20;
    private static final int SUBJECT_ENTRY_BYTES = 16;

    private final NodeContext node;
    private final AppendValidator appends;
    private final StreamLeaders leaders;
    private final IdleQueueGroups idle;

    StreamOperations(NodeContext node, AppendValidator appends, StreamLeaders leaders, IdleQueueGroups idle) {
        this.node = node;
        this.appends = appends;
        this.leaders = leaders;
        this.idle = idle;
    }

    private <Q, R> CompletableFuture<R> atLeader(
            RequestContext context,
            GroupId group,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<PartitionReplica, CompletableFuture<R>> work) {
        return node.forwarder()
                .run(
                        context,
                        group,
                        () -> {
                            PartitionReplica replica = appends.leaderReplica(group);
                            return replica.barrier().thenComposeAsync(ok -> work.apply(replica), node.executor());
                        },
                        leader -> ClientCalls.futureUnaryCall(leader.newCall(method, CallOptions.DEFAULT), request));
    }

    CompletableFuture<DescribeStreamResponse> describe(RequestContext context, DescribeStreamRequest request) {
        TopicRow topic = node.state().topic(request.getTopic());
        SubjectFilter counted =
                request.getCountSubjects().isEmpty() ? null : SubjectNames.filter(request.getCountSubjects());
        return atLeader(
                context,
                StreamReads.partitionOf(topic),
                StreamServiceGrpc.getDescribeStreamMethod(),
                request,
                replica -> leaders.of(replica).catchUp().thenApply(ok -> {
                    DescribeStreamResponse.Builder state = replica.stream().describe();
                    if (counted != null) {
                        addSubjects(replica.stream(), counted, request.getSubjectsSkipped(), state);
                    }
                    if (request.getListDeleted()) {
                        addDeleted(replica.stream(), state);
                    }
                    return state.setHeader(node.headers().header())
                            .setTopic(TopicOperations.toApi(topic))
                            .build();
                }));
    }

    private static void addSubjects(
            ReplicaStream stream, SubjectFilter filter, int skipped, DescribeStreamResponse.Builder state) {
        long[] bytes = {0};
        stream.forEachSubject(filter, (subject, records) -> {
            state.setMatchingSubjects(state.getMatchingSubjects() + 1)
                    .setSubjectRecordsMost(Math.max(state.getSubjectRecordsMost(), records));
            if (state.getMatchingSubjects() > Integer.toUnsignedLong(skipped) && bytes[0] < SUBJECT_PAGE_BYTES) {
                state.putSubjectRecords(subject.toString(), records);
                bytes[0] += SUBJECT_ENTRY_BYTES + Utf8.encodedLength(subject.toString());
            }
        });
    }

    private static void addDeleted(ReplicaStream stream, DescribeStreamResponse.Builder state) {
        List<Long> bounds = StreamGapLists.page(stream, state.getFirstOffset(), state.getEndOffset())
                .getGaps()
                .getBoundsList();
        IntStream.range(0, bounds.size() / 2)
                .boxed()
                .flatMapToLong(i -> LongStream.range(bounds.get(2 * i), bounds.get(2 * i + 1)))
                .limit(DELETED_MAX)
                .forEach(state::addDeleted);
    }

    CompletableFuture<DeleteRecordResponse> delete(RequestContext context, DeleteRecordRequest request) {
        TopicRow topic = node.state().topic(request.getTopic());
        checkMayDelete(topic);
        if (request.getErase() && !node.state().image().supports(FeatureLevel.SIXTH)) {
            throw StreamLeader.cannotErase("the cluster has not yet reached feature level " + FeatureLevel.SIXTH);
        }
        long offset = request.getOffset();
        return atLeader(
                context,
                StreamReads.partitionOf(topic),
                StreamServiceGrpc.getDeleteRecordMethod(),
                request,
                replica -> {
                    if (!replica.stream().search(search -> search.hasCommitted(offset))) {
                        throw Refusal.of(
                                ErrorReason.ERROR_REASON_RECORD_NOT_FOUND,
                                "check the offset: the stream has no record at " + Long.toUnsignedString(offset));
                    }
                    StreamLeader leader = leaders.of(replica);
                    return released(replica, request.getErase() ? leader.erase(offset) : leader.remove(offset))
                            .thenApply(ok -> DeleteRecordResponse.newBuilder()
                                    .setHeader(node.headers().header())
                                    .build());
                });
    }

    private static void checkMayDelete(TopicRow topic) {
        TopicRole.check(topic, TopicUse.TRIM);
        if (topic.getConfig().getStream().getDenyDelete()) {
            throw Refusal.invalid("keep the record: stream '" + topic.getName() + "' denies deletions");
        }
    }

    CompletableFuture<ListGapsResponse> listGaps(RequestContext context, ListGapsRequest request) {
        GroupId group = StreamReads.partitionOf(node.state().topic(request.getTopic(), request.getTopicId()));
        return node.forwarder()
                .read(
                        context,
                        group,
                        () -> appends.readableReplica(context, group)
                                .thenApplyAsync(
                                        replica -> {
                                            ListGapsResponse.Builder page = StreamGapLists.page(
                                                    replica.stream(),
                                                    Math.max(
                                                            request.getFromOffset(),
                                                            replica.log().localStart()),
                                                    replica.highWatermark());
                                            page.getGapsBuilder()
                                                    .setTopicId(group.topicId())
                                                    .setEndOffset(replica.highWatermark());
                                            return page.setHeader(node.headers().header())
                                                    .build();
                                        },
                                        node.executor()),
                        leader -> StreamServiceGrpc.newFutureStub(leader).listGaps(request),
                        ListGapsResponse.getDefaultInstance());
    }

    CompletableFuture<CopyGapsResponse> copyGaps(RequestContext context, CopyGapsRequest request) {
        TopicRow topic = node.state().topic(request.getTopic());
        if (request.getMirrorEpoch() == 0) {
            checkMayDelete(topic);
            AppendValidator.checkMayPurge(topic);
        } else if (!Mirrors.accepts(topic, request.getMirrorEpoch())
                || topic.getMirror().getSkip() > 0) {
            throw Mirrors.roleChanged();
        }
        List<OffsetRange> gaps = StreamGapLists.ranges(request.getGaps());
        return atLeader(
                context, StreamReads.partitionOf(topic), StreamServiceGrpc.getCopyGapsMethod(), request, replica -> {
                    boolean isComplete =
                            replica.highWatermark() >= request.getGaps().getEndOffset();
                    StreamLeader leader = leaders.of(replica);
                    CompletableFuture<?> removed = request.getSettled()
                            ? leader.sweepRestored()
                            : leader.purge(StreamFilter.ALL, isComplete ? gaps : List.of());
                    return removed.thenApply(ok -> CopyGapsResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .setApplied(isComplete)
                            .build());
                });
    }

    /** A release that fails is repeated within a second. */
    private CompletableFuture<Long> released(PartitionReplica replica, CompletableFuture<Long> removal) {
        return removal.thenComposeAsync(
                count -> leaders.of(replica).release().handle((ok, failure) -> count), node.executor());
    }

    CompletableFuture<PurgeStreamResponse> purge(RequestContext context, PurgeStreamRequest request) {
        TopicRow topic = node.state().topic(request.getTopic());
        AppendValidator.checkMayPurge(topic);
        StreamFilter filter = new StreamFilter(SubjectNames.filters(request.getSubjectsList()), 0);
        if (request.getKeep() < 0 || request.getBeforeOffset() < 0) {
            throw Refusal.invalid("set keep and before_offset below 2^63");
        }
        return atLeader(
                context,
                StreamReads.partitionOf(topic),
                StreamServiceGrpc.getPurgeStreamMethod(),
                request,
                replica -> replica.activate()
                        .thenComposeAsync(
                                ok -> {
                                    long kept = request.getKeep() == 0
                                            ? replica.highWatermark()
                                            : replica.stream().fromEnd(filter, request.getKeep());
                                    long until = request.hasBeforeOffset()
                                            ? Math.min(kept, request.getBeforeOffset())
                                            : kept;
                                    return released(
                                            replica,
                                            leaders.of(replica)
                                                    .purge(
                                                            filter,
                                                            until > 0
                                                                    ? List.of(new OffsetRange(0, until))
                                                                    : List.of()));
                                },
                                node.executor())
                        .thenApply(count -> PurgeStreamResponse.newBuilder()
                                .setHeader(node.headers().header())
                                .setRecords(count)
                                .build()));
    }

    CompletableFuture<DescribeStreamConsumerResponse> describeConsumer(
            RequestContext context, DescribeStreamConsumerRequest request) {
        GroupId partition = StreamReads.partitionOf(node.state().topic(request.getTopic()));
        GroupRow group = node.state().image().groups().get(request.getTopic(), request.getName());
        if (group == null || !group.getConfig().hasStreamConsumer()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_GROUP_NOT_FOUND,
                    "check the name: stream '" + request.getTopic() + "' has no consumer '" + request.getName() + "'");
        }
        return atLeader(context, partition, StreamServiceGrpc.getDescribeStreamConsumerMethod(), request, replica -> {
            if (request.getCountsAsUse()) {
                idle.usedAtLeader(group, replica);
            }
            return CompletableFuture.completedFuture(replica.queues()
                    .streamProgress(group)
                    .describe()
                    .setHeader(node.headers().header())
                    .setGroup(QueueGroupOperations.toApi(node.access().shown(context.principal(), group)))
                    .setWaiting(idle.waiting(group))
                    .build());
        });
    }
}
