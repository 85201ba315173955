package io.holdfast.node.backup;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicSplits;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.metadata.Topics;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.CutEndRequest;
import io.holdfast.internal.v1.CutEndResponse;
import io.holdfast.internal.v1.CutPositionsRequest;
import io.holdfast.internal.v1.CutPositionsResponse;
import io.holdfast.internal.v1.DrainingGroupRow;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.KeyRange;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.admin.FormerSubjects;
import io.holdfast.node.admin.TopicOperations;
import io.holdfast.node.queue.QueueGroupOperations;
import io.holdfast.node.request.EachPartition;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.transaction.CommitPauses;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PartitionCut;
import io.holdfast.v1.PartitionKeys;
import io.holdfast.v1.QueueGroupCut;
import io.holdfast.v1.QueuePositionCut;
import io.holdfast.v1.TakeCutRequest;
import io.holdfast.v1.TakeCutResponse;
import io.holdfast.v1.TopicCut;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes one cut, while no transaction commits: first all positions, then the metadata, then all ends. A result is stored before its input is
 * marked as done, so the ends include the results of all that the positions have passed. docs/design/backups.md has the details. Any thread.
 */
final class ClusterCut {
    private static final Duration COMMIT_WAIT_MAX = Duration.ofSeconds(30);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final NodeContext node;
    private final PartitionCuts partitions;
    private final Map<GroupId, CutPositionsResponse> positions = new ConcurrentHashMap<>();
    private final Map<GroupId, CutEndResponse> ends = new ConcurrentHashMap<>();
    private volatile @Nullable TopicRow registry;

    ClusterCut(NodeContext node, PartitionCuts partitions) {
        this.node = node;
        this.partitions = partitions;
    }

    CompletableFuture<TakeCutResponse> take(RequestContext context, CommitPauses pauses, TakeCutRequest request) {
        long waitMs = Durations.toMillis(request.getCommitWait());
        if (waitMs <= 0 || waitMs > COMMIT_WAIT_MAX.toMillis()) {
            throw Refusal.invalid("set commit_wait to between 1 ms and " + COMMIT_WAIT_MAX.toSeconds() + " s");
        }
        checkNoSplit(node.state().image()); // so that no commit waits in vain
        node.access().audit(context, "TakeCut", List.of());
        return pauses.during(
                        Duration.ofMillis(waitMs),
                        () -> metadata()
                                .thenCompose(this::readPositions)
                                .thenCompose(ok -> metadata())
                                .thenCompose(image -> readEnds(image)
                                        .thenCompose(ok -> readRegistryEnd())
                                        .thenApply(ok -> image)))
                .thenApplyAsync(this::response, node.executor());
    }

    private CompletableFuture<MetadataImage> metadata() {
        return node.metadata().current(PATIENCE).thenApply(image -> {
            node.state().publish(image);
            checkNoSplit(image);
            return image;
        });
    }

    private static void checkNoSplit(MetadataImage image) {
        topics(image).forEach(ClusterCut::checkNoSplit);
    }

    static void checkNoSplit(TopicRow topic) {
        if (TopicSplits.isUnderWay(topic)) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again in a moment: topic '" + topic.getName() + "' is getting more partitions");
        }
    }

    /** Those of users, and the deleted ones whose dead letters wait, or whose records may wait for bound queues. */
    private static List<TopicRow> topics(MetadataImage image) {
        return image.topicsIncludingDeleted().values().stream()
                .filter(topic -> !SchemaTopic.isRegistry(topic))
                .filter(topic -> topic.hasDeletedHome() || isKept(image, topic))
                .toList();
    }

    /** Whether the cut has a topic even if none of its records waits for a bound queue. */
    private static boolean isKept(MetadataImage image, TopicRow topic) {
        return TopicRole.permits(topic, TopicUse.LIST)
                || !image.draining().ofTopic(topic.getTopicId()).isEmpty();
    }

    private CompletableFuture<?> readPositions(MetadataImage image) {
        return forEachPartition(
                Stream.concat(topics(image).stream(), Stream.ofNullable(image.topic(Topics.CONSUMER_GROUPS))),
                (context, partition) -> partitions
                        .positions(
                                context,
                                CutPositionsRequest.newBuilder()
                                        .setTopicId(partition.topicId())
                                        .setPartition(partition.partition())
                                        .build())
                        .thenAccept(answer -> positions.put(partition, answer)));
    }

    /** The relay copies records from the homes of subjects to queues. So homes come first, and among them queues come last. */
    private CompletableFuture<?> readEnds(MetadataImage image) {
        Map<Integer, List<TopicRow>> rounds = new TreeMap<>(topics(image).stream()
                .collect(Collectors.groupingBy(topic -> !image.namespaces().isQueue(topic.getName())
                        ? 0
                        : SubjectHomes.storesSubjects(topic) ? 1 : 2)));
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (List<TopicRow> round : rounds.values()) {
            done = done.thenCompose(ok -> readEnds(image, round.stream()));
        }
        return done;
    }

    private CompletableFuture<?> readEnds(MetadataImage image, Stream<TopicRow> topics) {
        return forEachPartition(
                topics,
                (context, partition) -> partitions
                        .end(context, endRequest(image, partition))
                        .thenAccept(answer -> ends.put(partition, answer)));
    }

    /** A schema is registered before its records are written. The first one creates the topic, so the metadata are read again. */
    private CompletableFuture<?> readRegistryEnd() {
        return metadata().thenCompose(image -> {
            TopicRow topic = image.topic(SchemaTopic.NAME);
            registry = SchemaTopic.isRegistry(topic) ? topic : null;
            return readEnds(image, Stream.ofNullable(registry));
        });
    }

    private CutEndRequest endRequest(MetadataImage image, GroupId partition) {
        return CutEndRequest.newBuilder()
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .setRoutesVersion(image.routesVersion())
                .addAllUnstarted(image.groupsUsing(partition).stream()
                        .filter(group -> !started(partition).containsKey(group.getGroupId()))
                        .toList())
                .build();
    }

    private Map<Long, QueuePositionCut> started(GroupId partition) {
        return positions
                .getOrDefault(partition, CutPositionsResponse.getDefaultInstance())
                .getQueueGroupsMap();
    }

    private CompletableFuture<?> forEachPartition(
            Stream<TopicRow> topics, BiFunction<RequestContext, GroupId, CompletableFuture<Void>> call) {
        return EachPartition.run(
                topics,
                node.executor(),
                partition -> call.apply(node.ownRequest().withDeadline(PATIENCE), partition));
    }

    // ---- the response

    private TakeCutResponse response(MetadataImage image) {
        TakeCutResponse.Builder response =
                TakeCutResponse.newBuilder().setHeader(node.headers().header());
        Stream.concat(topics(image).stream(), Stream.ofNullable(registry))
                .filter(topic -> isKept(image, topic)
                        || EachPartition.of(topic)
                                .anyMatch(partition ->
                                        end(partition).getPartition().getUnrelayedCount() > 0))
                .forEach(topic -> response.addTopics(topicCut(image, topic)));
        positions.values().stream()
                .flatMap(shard -> shard.getConsumerGroupsList().stream())
                .sorted(Comparator.comparing(group -> group.getGroup().getName()))
                .forEach(response::addConsumerGroups);
        return response.build();
    }

    private TopicCut.Builder topicCut(MetadataImage image, TopicRow topic) {
        TopicCut.Builder cut = TopicCut.newBuilder()
                .setTopic(TopicOperations.toApi(topic))
                .putAllFormerSubjects(FormerSubjects.of(topic));
        if (topic.getDefaultReplicas() && topic.getReplicas() == 1) {
            cut.getTopicBuilder().getConfigBuilder().clearReplicas(); // a restore takes the default of its cluster
        }
        if (TopicRole.DELETED.isOf(topic)) {
            cut.setDeleted(true)
                    .getTopicBuilder()
                    .setName(deletedName(topic.getTopicId()))
                    .clearDeadLetters();
        }
        EachPartition.of(topic).forEach(partition -> cut.addPartitions(partitionCut(topic, partition)));
        for (GroupRow group : image.groups().of(topic.getName())) {
            QueueGroupCut.Builder one = groupCut(topic, group, partition -> true);
            DeclaredQueue queue = image.namespaces().queueOf(group);
            cut.addQueueGroups(queue == null ? one : one.setQueue(queue));
        }
        List<DrainingGroupRow> draining = image.draining().ofTopic(topic.getTopicId());
        for (DrainingGroupRow row : draining) {
            QueueGroupCut.Builder one = groupCut(topic, row.getGroup(), row.getPartitionsList()::contains)
                    .setDeleted(true);
            String name = cut.getTopic().getName();
            one.getGroupBuilder().setTopic(name).clearEntry();
            if (row.hasQueue() && cut.getDeleted() && draining.size() == 1) {
                // The declaration says whether the letters wait for a full queue. The group knows their namespace.
                one.getQueueBuilder()
                        .setDeclaration(row.getQueue().toBuilder()
                                .setNamespace(DeclaredNames.ROOT)
                                .setName(name))
                        .getLoggedBuilder()
                        .setTopic(name)
                        .setGroup(DeclaredNames.GROUP);
            } else {
                one.getGroupBuilder().setName(deletedName(row.getGroup().getGroupId()));
            }
            cut.addQueueGroups(one);
        }
        return cut;
    }

    /** The former name may be in use again. */
    private static String deletedName(long id) {
        return "holdfast-deleted-" + id;
    }

    private PartitionCut.Builder partitionCut(TopicRow topic, GroupId partition) {
        PartitionCut.Builder cut = end(partition).getPartition().toBuilder();
        CutPositionsResponse earlier = positions.get(partition);
        if (earlier != null) { // to delete an input marks it as done too
            cut.setStartOffset(earlier.getStartOffset()).setLocalStartOffset(earlier.getLocalStartOffset());
        }
        return cut.setKeys(keys(topic, partition.partition()));
    }

    static PartitionKeys keys(TopicRow topic, int partition) {
        KeyRange range = TopicKeys.range(topic, partition);
        PartitionKeys.Builder keys =
                PartitionKeys.newBuilder().setHashFirst(range.getFirst()).setHashLast(range.getLast());
        PartitionAssignment assignment = topic.getAssignments(partition);
        if (assignment.hasParent()) {
            keys.getSplitOffBuilder()
                    .setParent(assignment.getParent().getPartition())
                    .setParentEnd(assignment.getParent().getEndOffset());
        }
        return keys.build();
    }

    /** @param isUsed false for the partitions that a deleted group has finished */
    private QueueGroupCut.Builder groupCut(TopicRow topic, GroupRow group, IntPredicate isUsed) {
        QueueGroupCut.Builder cut = QueueGroupCut.newBuilder().setGroup(QueueGroupOperations.toApi(group));
        EachPartition.of(topic).forEach(partition -> {
            QueuePositionCut position = started(partition).get(group.getGroupId());
            if (position != null && isUsed.test(partition.partition())) {
                cut.addPositions(position);
            } else {
                CutEndResponse end = end(partition);
                cut.addPositionsBuilder()
                        .setFloor(end.getFirstOffsetsOrDefault(
                                group.getGroupId(), end.getPartition().getEndOffset()));
            }
        });
        return cut;
    }

    private CutEndResponse end(GroupId partition) {
        return Objects.requireNonNull(ends.get(partition));
    }
}
