package io.holdfast.node.backup;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.metadata.Topics;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.ReplicaLog;
import io.holdfast.consensus.queue.GroupStart;
import io.holdfast.consensus.queue.state.QueueCuts;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.CutPositionsRequest;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.InspectPartitionRequest;
import io.holdfast.internal.v1.InspectPartitionResponse;
import io.holdfast.internal.v1.MirrorNodeServiceGrpc;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.admin.FormerSubjects;
import io.holdfast.node.admin.TopicOperations;
import io.holdfast.node.compaction.CompactionDue;
import io.holdfast.node.deletion.OriginalNeeds;
import io.holdfast.node.metadata.MissingMajority;
import io.holdfast.node.queue.QueueGroupOperations;
import io.holdfast.node.request.EachPartition;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.retention.Retention;
import io.holdfast.v1.ConsumerGroupCut;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.DescribeMirrorRequest;
import io.holdfast.v1.DescribeMirrorResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ExportOffsetsRequest;
import io.holdfast.v1.ExportOffsetsResponse;
import io.holdfast.v1.MirrorPartition;
import io.holdfast.v1.QueueGroupCut;
import io.holdfast.v1.QueuePositionCut;
import io.holdfast.v1.TopicDefinition;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells a mirror what a topic and its groups have. Unlike a cut, it pauses nothing, and a partition can be missing. Any thread. */
final class MirrorViews {
    /** Less than a client waits for one attempt. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final NodeContext node;
    private final PartitionCuts cuts;
    private final OriginalNeeds originals;

    MirrorViews(NodeContext node, PartitionCuts cuts, OriginalNeeds originals) {
        this.node = node;
        this.cuts = cuts;
        this.originals = originals;
    }

    CompletableFuture<DescribeMirrorResponse> describe(RequestContext context, DescribeMirrorRequest request) {
        TopicRow topic = node.state().topic(request.getTopic());
        ClusterCut.checkNoSplit(topic);
        MetadataImage image = node.state().image();
        List<GroupRow> groups = List.copyOf(image.groups().of(topic.getName()));
        RequestContext own = node.ownRequest().withDeadline(PATIENCE);
        Map<Integer, InspectPartitionResponse> answers = new ConcurrentSkipListMap<>();
        return EachPartition.run(
                        inOrderOfHealth(topic),
                        node.executor(),
                        partition -> inspectInTime(
                                        own,
                                        InspectPartitionRequest.newBuilder()
                                                .setTopicId(partition.topicId())
                                                .setPartition(partition.partition())
                                                .addAllQueueGroups(groups)
                                                .setRoutesVersion(image.routesVersion())
                                                .setWithRetention(request.getWithRetention())
                                                .setWithNumbers(request.getWithNumbers())
                                                .build())
                                .exceptionally(failure -> InspectPartitionResponse.newBuilder()
                                        .setPartition(
                                                MirrorPartition.newBuilder().setError(Errors.item(failure)))
                                        .addAllPositions(Collections.nCopies(
                                                groups.size(), QueuePositionCut.getDefaultInstance()))
                                        .build())
                                .thenAccept(answer -> answers.put(partition.partition(), answer)))
                .thenApplyAsync(ok -> response(image, topic, groups, answers.values()), node.executor());
    }

    /** A partition without a majority takes most of the time that is left, so these come last. */
    private List<GroupId> inOrderOfHealth(TopicRow topic) {
        Map<Boolean, List<GroupId>> byLack = EachPartition.of(topic)
                .collect(Collectors.partitioningBy(partition ->
                        MissingMajority.isMissing(node.state().health().of(partition))));
        return Stream.of(false, true).map(byLack::get).flatMap(List::stream).toList();
    }

    /** A replica that waits for its activation does not look at the deadline. After the deadline, no further partition is asked. */
    private CompletableFuture<InspectPartitionResponse> inspectInTime(
            RequestContext context, InspectPartitionRequest request) {
        return FutureFailures.caught(() -> {
            long leftNanos = context.left().toNanos();
            return inspect(context, request)
                    .orTimeout(leftNanos, TimeUnit.NANOSECONDS)
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                            FutureFailures.of(failure) instanceof TimeoutException
                                    ? Refusal.of(
                                            ErrorReason.ERROR_REASON_DEADLINE_EXPIRED,
                                            "try again later: the partition has not answered in time")
                                    : failure));
        });
    }

    private DescribeMirrorResponse response(
            MetadataImage image,
            TopicRow topic,
            List<GroupRow> groups,
            Collection<InspectPartitionResponse> partitions) {
        DescribeMirrorResponse.Builder response = DescribeMirrorResponse.newBuilder()
                .setHeader(node.headers().header())
                .setTopic(TopicOperations.described(image, topic))
                .setIdentity(node.state().publicClusterId() + "/" + topic.getTopicId())
                .setDefinition(definition(topic))
                .putAllFormerSubjects(FormerSubjects.of(topic));
        if (topic.getConfig().hasCompaction()) {
            response.setKeepTombstones(
                    Durations.fromMillis(CompactionDue.keepMs(topic.getConfig().getCompaction())));
        }
        partitions.forEach(one -> response.addPartitions(one.getPartition()));
        for (int g = 0; g < groups.size(); g++) {
            QueueGroupCut.Builder group =
                    response.addQueueGroupsBuilder().setGroup(QueueGroupOperations.toApi(groups.get(g)));
            DeclaredQueue queue = image.namespaces().queueOf(groups.get(g));
            if (queue != null) {
                group.setQueue(queue);
            }
            for (InspectPartitionResponse one : partitions) {
                group.addPositions(one.getPositions(g));
            }
        }
        return response.build();
    }

    private static TopicDefinition.Builder definition(TopicRow topic) {
        TopicDefinition.Builder definition = TopicDefinition.newBuilder()
                .setConfig(topic.getConfig().toBuilder().setPartitions(topic.getAssignmentsCount()))
                .setDeadLetters(topic.getDeadLettersOf() != 0);
        for (int p = 0; TopicKeys.hasGrown(topic) && p < topic.getAssignmentsCount(); p++) {
            definition.addKeys(ClusterCut.keys(topic, p));
        }
        return topic.hasEntry() ? definition.setEntry(topic.getEntry()) : definition;
    }

    CompletableFuture<InspectPartitionResponse> inspect(RequestContext context, InspectPartitionRequest request) {
        GroupId partition = GroupId.ofPartition(request.getTopicId(), request.getPartition());
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> cuts.ask(partition, request.getRoutesVersion(), replica -> inspect(replica, request)),
                        leader -> MirrorNodeServiceGrpc.newFutureStub(leader).inspectPartition(request));
    }

    /** Entries are applied meanwhile, so each offset is read before those that must not be lower. */
    private InspectPartitionResponse inspect(PartitionReplica replica, InspectPartitionRequest request) {
        List<GroupRow> groups = request.getQueueGroupsList();
        InspectPartitionResponse.Builder response = InspectPartitionResponse.newBuilder();
        response.getPartitionBuilder().setLocalStartOffset(PartitionCuts.localStart(replica));
        Map<Long, QueuePositionCut> started = groups.isEmpty() ? Map.of() : replica.ask(QueueTable.TYPE, QueueCuts::of);
        for (GroupRow group : groups) {
            QueuePositionCut position = started.get(group.getGroupId());
            response.addPositions(
                    position != null
                            ? position
                            : QueuePositionCut.newBuilder()
                                    .setFloor(GroupStart.of(group).in(replica.queues()))
                                    .build());
        }
        TopicRow topic = node.state().image().topicIncludingDeleted(request.getTopicId());
        if (request.getWithNumbers() && topic != null) {
            response.getPartitionBuilder()
                    .setNumbers(MirroredNumbers.of(replica, topic).toByteString());
        }
        ReplicaLog log = replica.log();
        long start = log.firstOffset();
        long stable = Math.max(start, replica.stableOffset());
        response.getPartitionBuilder()
                .setStartOffset(start)
                .setStableOffset(stable)
                .setHighWatermark(Math.max(stable, replica.highWatermark()))
                .setRecordsEnd(log.recordsEnd(stable))
                .addAllSkipped(log.skipped().bounds())
                .addAllUnrelayed(PartitionCuts.unrelayed(replica, stable))
                .setRelayState(replica.relay().cut(stable).toByteString())
                .setKeptOffset(topic == null ? 0 : Math.min(stable, originals.keptByMirrors(topic, replica)))
                .setPromotedAt(log.mirror().getPromotedAt())
                .setMissed(log.mirror().getMissed())
                .setScheduled(replica.schedule().records())
                .setRetainedFrom(
                        request.getWithRetention()
                                ? Retention.retainedFrom(node.state().image(), replica)
                                : 0)
                .setLeaderAddress(node.state().apiAddress(node.state().nodeId()));
        return response.build();
    }

    CompletableFuture<ExportOffsetsResponse> offsets(RequestContext context, ExportOffsetsRequest request) {
        Collection<ConsumerGroupCut> groups = new ConcurrentLinkedQueue<>();
        return EachPartition.run(
                        Stream.ofNullable(node.state().image().topic(Topics.CONSUMER_GROUPS)),
                        node.executor(),
                        shard -> cuts.positions(
                                        context,
                                        CutPositionsRequest.newBuilder()
                                                .setTopicId(shard.topicId())
                                                .setPartition(shard.partition())
                                                .build())
                                .thenAccept(answer -> groups.addAll(answer.getConsumerGroupsList())))
                .thenApply(ok -> ExportOffsetsResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .addAllGroups(groups)
                        .build());
    }
}
