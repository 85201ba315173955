package io.holdfast.node.queue;

import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.DeadLetterTargets;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.AppendDeadRequest;
import io.holdfast.internal.v1.AppendDeadResponse;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.placement.TopicPlan;
import io.holdfast.node.request.NodeContext;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TopicConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Finds and creates dead-letter topics, and appends letters to them. Any thread; does not block. */
final class DeadLetterWriter {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    /** For a declared queue without a dead-letter exchange. Its clients reject messages in order to discard them. */
    private static final TopicConfig DISCARDED = TopicConfig.newBuilder()
            .setRetainFor(Durations.fromDays(7))
            .setRetainBytes(1L << 30)
            .build();
    /** For letters that were meant for another queue. No size limit lets later letters evict them. */
    private static final TopicConfig UNDELIVERED =
            TopicConfig.newBuilder().setRetainFor(Durations.fromDays(30)).build();
    /** No client can declare a queue with this name. */
    private static final String TEMPORARY_QUEUES = "amq.temporary";

    private final NodeContext node;
    private final AppendValidator appends;

    DeadLetterWriter(NodeContext node, AppendValidator appends) {
        this.node = node;
        this.appends = appends;
    }

    /** The topic that the group has chosen, or else its own. */
    CompletableFuture<TopicRow> topic(MetadataImage current, GroupRow group) {
        TopicRow chosen = DeadLetterTargets.chosen(current, group);
        String name = GroupConfigs.deadLetterTopic(group.getTopic(), group.getName());
        return chosen != null
                ? CompletableFuture.completedFuture(chosen)
                : getOrCreate(current, name, image -> plan(image, name, group));
    }

    private CreateTopicCommand plan(MetadataImage image, String name, GroupRow group) {
        TopicRow source = image.topicIncludingDeleted(group.getTopicId());
        if (source == null) {
            throw Refusal.of(ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, "the topic was deleted");
        }
        // Nodes may have been removed since the source was created.
        boolean isChosen = !source.getDefaultReplicas()
                && source.getReplicas() <= image.nodes().size();
        int replicas = isChosen ? source.getReplicas() : 0;
        CreateTopicCommand.Builder topic = plan(image, name, replicas).setDeadLettersOf(group.getGroupId());
        if (image.declarationOf(group) != null) {
            topic.setConfig(DeadLetterTargets.isNamed(group) ? UNDELIVERED : DISCARDED);
        }
        return topic.build();
    }

    private CreateTopicCommand.Builder plan(MetadataImage image, String name, int replicas) {
        return TopicPlan.plan(image, node.metadata().voters(), node.state(), name, 1, replicas, 1).toBuilder();
    }

    /** The temporary queues of a namespace share one topic, because most of their names are used only once. */
    CompletableFuture<TopicRow> topicOfTemporaryQueues(String namespace) {
        String name =
                GroupConfigs.deadLetterTopic(DeclaredNames.topic(namespace, TEMPORARY_QUEUES), DeclaredNames.GROUP);
        return getOrCreate(
                node.state().image(),
                name,
                image -> TopicPlan.forDeadLetters(
                        plan(image, name, 0).setConfig(UNDELIVERED).build()));
    }

    private CompletableFuture<TopicRow> getOrCreate(
            MetadataImage current, String name, Function<MetadataImage, CreateTopicCommand> plan) {
        TopicRow existing = current.topic(name);
        CompletableFuture<TopicRow> topic = existing != null
                ? CompletableFuture.completedFuture(existing)
                : node.metadata().getOrCreateTopic(name, plan, PATIENCE);
        return topic.thenApply(DeadLetterWriter::checked);
    }

    /** Refuses to write to a user's topic that has the name of the dead-letter topic. */
    private static TopicRow checked(TopicRow topic) {
        if (topic.getDeadLettersOf() == 0) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_TOPIC_EXISTS,
                    "rename or delete topic '" + topic.getName()
                            + "': it is not a dead-letter topic, but has the name of one");
        }
        return topic;
    }

    DeadLetterBatch newBatch() {
        return new DeadLetterBatch(appends.limits().batchBytesMax(), appends.storedBytesMax());
    }

    /** @param place without a producer, a repeated batch is stored again */
    CompletableFuture<?> append(TopicRow topic, ByteBuffer batch, Sequence place) {
        GroupId target = GroupId.ofPartition(topic.getTopicId(), 0);
        AppendDeadRequest request = AppendDeadRequest.newBuilder()
                .setTopicId(topic.getTopicId())
                .setBatch(UnsafeByteOperations.unsafeWrap(batch.duplicate()))
                .setProducerId(place.getProducerId())
                .setEpoch(place.getEpoch())
                .setFirstSequence(place.getFirstSequence())
                .build();
        return node.forwarder()
                .run(
                        node.ownRequest(),
                        target,
                        () -> appends.appendOwn(target, batch.duplicate(), place)
                                .thenApply(stored -> AppendDeadResponse.getDefaultInstance()),
                        leader -> QueueNodeServiceGrpc.newFutureStub(leader).appendDead(request));
    }
}
